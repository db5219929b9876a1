#include "libha/core/health/source_pulse.hpp"

#include <algorithm>
#include <chrono>

#include "libha/core/health/thermometer.hpp"

namespace wardom::core::judging {
namespace {

constexpr Duration kSlowestReading = std::chrono::minutes{1};
constexpr int kGapsToTell = 20;  // a BMC takes some minutes to restart

struct Sensors {
  unsigned temperatures{0};
  unsigned others{0};
  bool alive{false};
};

Sensors sensors_of(const Sample& sample) {
  Sensors sensors;
  for (const Part& part : sample.parts) {
    const bool heat = part.component == Component::temperature;
    if (!heat && part.component != Component::fan && part.component != Component::voltage) continue;
    for (const Measure& measure : part.measures) {
      ++(heat ? sensors.temperatures : sensors.others);
      sensors.alive = heat ? is_a_temperature(measure.value) : measure.value != 0;
      if (sensors.alive) return sensors;
    }
  }
  return sensors;
}

}  // namespace

bool SourcePulse::add(const Sample& sample, const Round& round) {
  const Instant now = round.now.at;
  const HealthPolicy& policy = round.policy;
  const Duration longest = std::max({policy.interval, policy.bmc_interval, policy.disk_interval});
  if (!last_) {
    gap_ = longest;
  } else {
    const Duration gap =
        std::clamp(now - *last_, policy.interval, std::max(longest, kSlowestReading));
    gap_ = gap_measured_ ? (3 * gap_ + gap) / 4 : gap;
    gap_measured_ = true;
  }
  last_ = now;

  // No host runs with every temperature, fan and voltage at zero.
  const Sensors sensors = sensors_of(sample);
  const bool blank =
      !sensors.alive && !round.only &&
      (is_bmc_ || (sensors.temperatures > 0 && sensors.temperatures + sensors.others > 1));
  if (!sample.failure.empty() || blank) {
    failure_ = sample.failure.empty() ? "all of its sensors are absent or zero"
                                      : cut_to(sample.failure, kMaxFindingTextBytes);
    return false;
  }
  is_bmc_ = is_bmc_ || sensors.alive;
  believed_ = now;
  failure_.clear();
  return true;
}

bool SourcePulse::silent_for(int gaps, Instant now) const {
  return !believed_ || now - *believed_ > gaps * gap_;
}

void SourcePulse::judge(const std::string& source, Round& round) const {
  if (!believed_ || !silent_for(kGapsToTell, round.now.at)) return;
  round
      .say(is_bmc_ ? Component::bmc : Component::host, source, "source-silent", HealthState::watch,
           "The source " + source + " has stopped reporting" + evidence(failure_) +
               ", so faults that it would show go unseen")
      .after(1)
      .shared(is_bmc_);
}

}  // namespace wardom::core::judging
