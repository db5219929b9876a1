// The history as the collector keeps it: the recorder, and the socket on which it is asked.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "agents/health/options.hpp"
#include "libha/features/health/protocol/messages.hpp"
#include "libha/features/health/store/query_server.hpp"
#include "libha/features/health/store/recorder.hpp"

namespace wardom::collector {

class History {
 public:
  explicit History(const Options& options);

  health_store::Recorder& recorder() { return recorder_; }
  // Opens the socket unless it is open.
  void listen();
  void add_troubles(std::vector<health::Trouble>& troubles) const;

 private:
  std::filesystem::path socket_;
  health_store::Recorder recorder_;
  std::unique_ptr<health_store::QueryServer> server_;
  std::string socket_error_;
};

}  // namespace wardom::collector
