// The record of recoveries on this host's disk, and what is observed for it beside the core.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agents/wardomd/feature.hpp"
#include "libha/base/proc/identity.hpp"
#include "libha/features/timeline/history/archive.hpp"
#include "libha/features/timeline/history/former_hosts.hpp"
#include "libha/features/timeline/history/last_run.hpp"
#include "libha/features/timeline/history/recorder.hpp"

namespace wardom::daemon {

class TimelineFeature final : public Feature {
 public:
  using Feature::Feature;

  Archive& archive() { return archive_; }
  [[nodiscard]] const history::HostNames& former_hosts() const { return former_hosts_.names(); }

  void subscribe(runtime::LoopEvents& events) override;
  void open(CommandHandlers& handlers) override;
  void before_turn(const std::vector<runtime::Arrival>& arrivals) override {
    recorder_->before_turn(arrivals);
  }
  void every_second() override;
  void add_to(StatusContext& status) override;

 private:
  [[nodiscard]] history::HostNames configured_hosts() const;

  Archive archive_{context_.options.archive};
  history::FormerHosts former_hosts_{context_.history_dir() / "host-names.json",
                                     configured_hosts()};
  history::LastRunFile last_run_{context_.history_dir() / "last-alive", proc::this_boot()};
  std::optional<history::Recorder> recorder_;
  std::string logged_trouble_;
};

}  // namespace wardom::daemon
