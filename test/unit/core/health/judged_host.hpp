// A host whose parts a test changes, read again and again by a HostJudge.
#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/core/health/host_judge.hpp"

namespace wardom::core::judged {

using namespace std::chrono_literals;
using enum HealthState;

// As in the lab.
inline HealthPolicy quick_policy() {
  return {.interval = 500ms, .bmc_interval = 500ms, .disk_interval = 500ms, .recover_after = 20s};
}

inline Part sensor(std::string name, double celsius, double warning, double critical) {
  return {.component = Component::temperature,
          .name = std::move(name),
          .measures = {{metric::kTemperature, celsius, {{}, {}, warning, critical}}}};
}

inline Part working(Component component, std::string name, Need need = Need::unknown,
                    std::vector<Measure> measures = {}) {
  return {.component = component,
          .name = std::move(name),
          .condition = Condition::ok,
          .need = need,
          .measures = std::move(measures)};
}

class JudgedHost {
 public:
  explicit JudgedHost(const HealthPolicy& settings = quick_policy(),
                      std::vector<std::string> ignored = {})
      : policy(settings), judge(settings, std::move(ignored)) {
    bmc.parts = {sensor("Inlet", 22, 40, 45),
                 sensor("CPU1", 45, 85, 95),
                 sensor("CPU2", 45, 85, 95),
                 working(Component::fan, "Fan 1", Need::unknown, {{metric::kFanRpm, 6000, {600}}}),
                 working(Component::power, "PSU 1"),
                 working(Component::power, "PSU 2")};
    bmc.parts[0].inlet = true;
    kernel.parts = {working(Component::memory, "DIMM A", Need::essential,
                            {{metric::kCorrectedErrors}, {metric::kUncorrectedErrors}}),
                    working(Component::network, "eth0", Need::essential,
                            {{metric::kPackets}, {metric::kErrors}, {metric::kCarrierChanges}}),
                    working(Component::disk, "sda", Need::essential)};
    judge.clear({});
  }

  Part& part(std::string_view name) {
    const auto found = std::ranges::find(bmc.parts, name, &Part::name);
    return found != bmc.parts.end() ? *found : *std::ranges::find(kernel.parts, name, &Part::name);
  }
  double& value(std::string_view name, std::size_t measure = 0) {
    return part(name).measures.at(measure).value;
  }
  void remove(std::string_view name) {
    for (Sample* sample : {&bmc, &kernel})
      std::erase_if(sample->parts, [&](const Part& each) { return each.name == name; });
  }

  // The gravest state during so many readings; `change` comes before each.
  HealthState run(int readings, const std::function<void()>& change = {}) {
    HealthState worst = unknown;
    for (int i = 0; i < readings; ++i) {
      if (change) change();
      pass(policy.bmc_interval);
      for (Sample* sample : {&bmc, &kernel}) {
        judge.add(*sample, now);
        sample->events.clear();
      }
      health = judge.judge(now);
      worst = std::max(worst, health.state);
    }
    return worst;
  }
  // After how many readings the state was reached; 1000: never.
  int until(HealthState state, const std::function<void()>& change = {}) {
    int readings = 1;
    while (readings < 1000 && run(1, change) != state) ++readings;
    return readings;
  }
  void pass(Duration span) { now = {now.at + span, {now.wall.ms + whole_ms(span)}}; }
  void restart() {
    auto worked = judge.worked();
    judge = HostJudge{policy};
    judge.restore_worked(std::move(worked));
    judge.restore(health);
  }
  const Finding& gravest() const { return health.findings.at(0); }

  HealthPolicy policy;
  HostJudge judge;
  Sample bmc{.source = "ipmi"};
  Sample kernel{.source = "kernel"};
  Now now{Instant{1h}, WallTime{1'000'000}};
  HostHealth health{};
};

}  // namespace wardom::core::judged
