// One host's history: what waits to be written, and the file with its troubles. It blocks, reads
// no clock and does not throw; the Recorder gives it a thread.
#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/features/health/query/query.hpp"
#include "libha/features/health/store/drive_table.hpp"
#include "libha/features/health/store/event_table.hpp"
#include "libha/features/health/store/readings.hpp"
#include "libha/features/health/store/recorder.hpp"

namespace wardom::health_store {

class Store {
 public:
  explicit Store(RecorderOptions options);
  ~Store();
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;
  Store(Store&&) = delete;
  Store& operator=(Store&&) = delete;

  // These only keep it in memory, within bounds.
  void add(const core::Sample& sample, Moment now);
  void set_findings(const std::vector<core::Finding>& findings, WallTime at);
  void set_emptied(bool emptied) { emptied_ = emptied; }
  void add_action(const std::string& what, WallTime at);

  // Whether write() should not wait for its interval: much waits, or something that matters.
  [[nodiscard]] bool is_due() const;
  // Opens the file if need be, writes what waits, and takes some of wardomd's new lines.
  void write(WallTime now);

  // From what has been written.
  Result<boost::json::value> answer(const health_query::Query& query);
  [[nodiscard]] const std::optional<health::Trouble>& trouble() const { return trouble_; }

 private:
  struct File;
  struct Findings {
    WallTime at;
    std::vector<Event> events;
  };
  struct Waiting {
    std::vector<Reading> readings;
    std::size_t values{0};  // in them
    std::deque<Event> events;
    std::deque<DriveSighting> drives;
    std::deque<Findings> findings;
    bool to_sync{false};  // the host may be about to die
    bool lines{false};    // of wardomd's files
  };

  void open();
  void write_waiting();
  void follow(WallTime now);
  void fail(const StoreFailure& failed);
  void note_damaged_file();

  RecorderOptions options_;
  Readings readings_;
  Waiting waiting_;
  std::optional<Findings> findings_;  // the newest
  bool emptied_{false};
  std::unique_ptr<File> file_;  // nullptr: closed
  bool checked_{false};         // every page, since this process has started
  bool failing_{false};
  std::optional<health::Trouble> trouble_;
};

}  // namespace wardom::health_store
