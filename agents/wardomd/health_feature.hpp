// What wardom-health reports, and the way to its history.
#pragma once

#include <vector>

#include "agents/wardomd/feature.hpp"
#include "libha/features/health/health_intake.hpp"
#include "libha/features/health/history_client.hpp"

namespace wardom::daemon {

class HealthFeature final : public Feature {
 public:
  using Feature::Feature;

  [[nodiscard]] const HealthIntake& intake() const { return intake_; }

  void subscribe(runtime::LoopEvents& events) override {
    listen(events.beat, [this](const Beat& beat, Instant at) { intake_.on_beat(beat, at); });
  }
  void open(CommandHandlers& handlers) override { handlers.add(intake_, history_); }
  void before_turn(const std::vector<runtime::Arrival>& arrivals) override {
    intake_.before_turn(arrivals);
  }
  void every_second() override { intake_.every_second(read_clocks().at); }

 private:
  HealthIntake intake_{context_.config, {context_.arrives<core::Input>(), context_.teller()}};
  HistoryClient history_{context_.io};
};

}  // namespace wardom::daemon
