// Writes this host's history, on a thread of its own. Any thread may call, and no call waits for
// the disk: what does not fit into the queue is dropped, and trouble() says so.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/core/health/sample.hpp"
#include "libha/core/model/health.hpp"
#include "libha/features/health/protocol/history_paths.hpp"
#include "libha/features/health/protocol/messages.hpp"

namespace wardom::health_store {

struct RecorderOptions {
  std::filesystem::path file{health::kHistoryFile};  // its folder is made if it is missing
  std::uint64_t max_mib{512};                        // [health] history_size
  // wardomd's files, which are only read. Empty: none.
  std::filesystem::path recoveries{"/var/lib/wardom/recoveries.jsonl"};
  std::filesystem::path migrations{"/var/lib/wardom/migrations.jsonl"};
  // Called on the recorder's thread when a trouble begins or ends. May be empty.
  std::function<void(const std::string&)> log{};
  // This host, as wardom.toml has it. Without an id, all recoveries count as this host's.
  std::string host{};
  HostId host_id{};
  // Samples wait in memory for so long, and a write that has failed is tried again after it.
  Duration write_interval{std::chrono::minutes{1}};
};

class Recorder {
 public:
  // Never fails: a file that cannot be opened is a trouble, and is tried again.
  explicit Recorder(RecorderOptions options);
  // Writes what waits. Gives up after two seconds if the disk hangs.
  ~Recorder();
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;
  Recorder(Recorder&&) = delete;
  Recorder& operator=(Recorder&&) = delete;

  // Once for each reading, raw, as soon as it is read: its parts, events and guests' loads. A disk
  // with a serial number is also kept as a drive (drives.hpp).
  void record(core::Sample sample);
  // All findings of this round. The recorder works out which have begun and which have ended.
  void set_findings(std::vector<core::Finding> findings);
  // Whether the host is being emptied: Guidance's state is `evacuating`, and in force.
  void set_emptied(bool emptied);
  // One sentence, as in Report::actions.
  void record_action(std::string what);

  // For Report::troubles. nullopt: history is being written.
  [[nodiscard]] std::optional<health::Trouble> trouble() const;

  // For the query server. `answer` is called at most once, on any thread.
  void ask(const boost::json::object& request,
           const std::function<void(Result<boost::json::value>)>& answer);

 private:
  class Worker;
  std::shared_ptr<Worker> worker_;
  std::thread thread_;
};

}  // namespace wardom::health_store
