// Sends reports to this host's wardomd, which may be absent, hung or of an older release.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agents/health/change_log.hpp"
#include "agents/health/worker.hpp"
#include "libha/control/client/control_client.hpp"
#include "libha/features/health/protocol/messages.hpp"

namespace wardom::collector {

class DaemonLink {
 public:
  using Guide = std::function<void(health::Guidance)>;

  // `guide` is called in the main thread, with each answer.
  DaemonLink(std::string socket, std::shared_ptr<Mailbox> main, Log log, Guide guide);

  // While an earlier one is under way, only the newest waits. Actions are sent again until a report
  // with them has been answered.
  void send(health::Report report);

 private:
  void send_waiting();
  void take(const control::Answer& answer, std::size_t actions_sent);
  void tell(core::Severity severity, const std::string& text);

  std::string socket_;
  Log log_;
  Guide guide_;
  std::optional<health::Report> waiting_;
  std::vector<std::string> actions_;
  std::string told_;
  Worker worker_;
};

}  // namespace wardom::collector
