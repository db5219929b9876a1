// This host's part of a `domain shutdown` that needs no record: it stops guests through libvirt
// alone, and powers the host off (decision 0090). On the loop's thread.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/api/host_commands.hpp"
#include "libha/features/core_requests.hpp"
#include "libha/port/hypervisor.hpp"

namespace wardom::daemon {

class PowerDown {
 public:
  struct Outputs {
    std::function<void(const core::Note&)> tell;
    // From now on no guest's end is somebody's wish, and this host takes no guest.
    std::function<void()> host_stops;
  };
  PowerDown(boost::asio::io_context& io, CoreRequests& core, port::Hypervisor& hypervisor,
            Outputs outputs)
      : io_(io), core_(core), hypervisor_(hypervisor), outputs_(std::move(outputs)) {}

  void take(const Call<api::PowerDownHost>& call);
  void every_second();

 private:
  struct Stop {
    std::string name;
    Instant kill_at;
    Instant next_try{};
    bool killed{false};
    bool is_recorded{false};  // the core stops it
  };
  using Then = std::function<void(const std::string& error)>;

  void begin_stops(bool all, Instant kill_at);
  void drive_stops();
  [[nodiscard]] api::PowerDownProgress progress() const;
  void resume_pacemaker_if_cancelled(Instant now);
  void power_off(const Then& then);
  void run(std::vector<std::string> words, Then then);
  [[nodiscard]] Then log_error() const;
  void log(core::Severity severity, std::string text) const;

  boost::asio::io_context& io_;
  CoreRequests& core_;
  port::Hypervisor& hypervisor_;
  Outputs outputs_;
  std::map<GuestId, Stop> stops_;
  bool pauses_pacemaker_{false};
  Instant next_resume_{};
  Instant last_order_{};
  std::optional<Instant> off_by_;        // by itself, should no order come
  std::optional<Instant> off_accepted_;  // by systemd
  std::vector<Then> off_waiters_;        // for the power-off script that runs
  boost::asio::thread_pool runs_scripts_{1};
};

}  // namespace wardom::daemon
