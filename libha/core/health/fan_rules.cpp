#include "libha/core/health/fan_rules.hpp"

#include <algorithm>
#include <chrono>
#include <string>

namespace wardom::core::judging {
namespace {

// Heat that comes later than this is not taken for the fan's doing before it nears its limit.
constexpr Duration kFanFailureIsRecent = std::chrono::hours{2};
constexpr unsigned kReadingsToBlame = 3;

}  // namespace

void FanRules::judge(const Part& fan, Cooling& cooling, Round& round) {
  if (fan.condition == Condition::absent) return;
  const Measure* speed = measure_of(fan, metric::kFanRpm);
  if (speed == nullptr) speed = measure_of(fan, metric::kFanPercent);
  const bool turns = speed != nullptr && speed->value > 0;
  has_turned_ = has_turned_ || turns;
  // Some fans rest by design, so a standstill without a limit counts only if nothing else is said.
  const bool slow = speed != nullptr && has_turned_ &&
                    (speed->value < speed->limits.lower_critical.value_or(0) ||
                     (!turns && fan.condition == Condition::unknown));
  if (!slow && fan.condition != Condition::failed) {
    failed_readings_ = 0;
    if (turns || (fan.condition == Condition::ok && (has_turned_ || speed == nullptr)))
      worked_at_ = round.now.at;
    if (fan.condition != Condition::ok && fan.condition != Condition::unknown)
      round.say(fan, "warning", HealthState::watch, subject(fan) + " warns" + evidence(fan.says));
    return;
  }
  const Instant now = round.now.at;
  if (round.only) worked_at_ = now;
  failed_readings_ = std::min(failed_readings_ + 1, kReadingsToBlame);
  if (exists() && (failed_readings_ == kReadingsToBlame || round.only))
    cooling.note_failed_fan(
        fan.name,
        worked_at_ && now - *worked_at_ <= kFanFailureIsRecent ? worked_at_ : std::nullopt, now);
  const std::string reading =
      speed == nullptr ? "" : number(speed->value) + " " + std::string{speed->metric.unit};
  round
      .say(fan, kFanFailed, exists() ? HealthState::quarantined : HealthState::watch,
           subject(fan) + " has failed" + evidence(fan.says.empty() ? reading : fan.says) +
               (exists() ? ", so the host may overheat under load" : ", or was never fitted"))
      .after(round.grave_readings());
}

}  // namespace wardom::core::judging
