// The record of recoveries on this host's disk, and what is observed for it beside the core.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agents/wardomd/context.hpp"
#include "libha/features/timeline/history/archive.hpp"
#include "libha/features/timeline/history/last_run.hpp"
#include "libha/features/timeline/history/recorder.hpp"

namespace wardom::daemon {

class TimelineFeature {
 public:
  explicit TimelineFeature(const Context& context) : context_(context) {}
  void open();

  Archive& archive() { return archive_; }
  history::Recorder& recorder() { return *recorder_; }

  void every_second();
  void add_problems(std::vector<core::Problem>& problems) const;

 private:
  const Context& context_;
  Archive archive_{context_.options.archive};
  history::LastRunFile last_run_{context_.history_dir() / "last-alive", history::this_boot()};
  std::optional<history::Recorder> recorder_;
  std::string logged_trouble_;
};

}  // namespace wardom::daemon
