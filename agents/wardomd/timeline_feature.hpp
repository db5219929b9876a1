// The record of recoveries on this host's disk, and what is observed for it beside the core.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agents/wardomd/feature.hpp"
#include "libha/features/timeline/history/archive.hpp"
#include "libha/features/timeline/history/last_run.hpp"
#include "libha/features/timeline/history/recorder.hpp"

namespace wardom::daemon {

class TimelineFeature final : public Feature {
 public:
  using Feature::Feature;

  Archive& archive() { return archive_; }

  void subscribe(runtime::LoopEvents& events) override;
  void open(CommandHandlers& handlers) override;
  void before_turn(const std::vector<runtime::Arrival>& arrivals) override {
    recorder_->before_turn(arrivals);
  }
  void every_second() override;
  void add_to(StatusContext& status) override;

 private:
  Archive archive_{context_.options.archive};
  history::LastRunFile last_run_{context_.history_dir() / "last-alive", history::this_boot()};
  std::optional<history::Recorder> recorder_;
  std::string logged_trouble_;
};

}  // namespace wardom::daemon
