// wardomd's end of the exchange with wardom-health: passes its findings to the core, answers with
// what the domain makes of them, and notices when it falls silent. The loop's thread.
#pragma once

#include <array>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "libha/features/health/beat_loss.hpp"
#include "libha/features/health/protocol/messages.hpp"
#include "libha/features/request_parts.hpp"
#include "libha/wire/health_summary.hpp"

namespace wardom::daemon {

class HealthIntake {
 public:
  struct Hands {
    std::function<void(core::Input)> submit;
    std::function<void(const core::Note&)> tell;
  };
  HealthIntake(const Config& config, Hands hands);

  void take_report(const Sight& sight, const Call<api::ReportHealth>& call);
  void before_turn(std::span<const runtime::Arrival> arrivals);
  void on_beat(const Beat& beat, Instant now) { loss_.on_beat(beat, now); }
  void every_second(Instant now);

  wire::Collector collector() const { return collector_; }
  // Empty unless wardom-health is running.
  const health::Report& report() const { return report_; }
  wire::HealthSummary summary() const;
  // Of wardom-health itself, and of its sources.
  void add_problems(const Sight& sight, std::vector<core::Problem>& list) const;

 private:
  health::Guidance guidance(const Sight& sight);
  core::Sample sample(const Sight& sight);

  Hands hands_;
  Duration timeout_;  // of a report
  BeatLoss loss_;
  std::array<std::optional<double>, kLinks> last_loss_;
  health::Report report_;
  wire::Collector collector_{wire::Collector::absent};
  std::optional<Instant> due_;  // the next report; before the first, counted from the start
  bool overdue_{false};
  bool libvirt_silent_{false};
};

}  // namespace wardom::daemon
