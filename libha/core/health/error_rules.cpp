#include "libha/core/health/error_rules.hpp"

#include <cmath>

namespace wardom::core::judging {
namespace {

// No host lives through so many uncorrected errors between two readings: the counter is wrong.
constexpr double kMostUncorrected = 1000;
constexpr double kManyCorrectedSinceBoot = 1000;
constexpr unsigned kThrottleReadings = 18;
constexpr int kLastingThrottling = 12;

// They may be months old, or cleared before wardom-health was restarted.
void judge_first_count(const Part& part, double value, FaultKind kind, Round& round) {
  const bool corrected = kind == FaultKind::corrected_error;
  if (value < (corrected ? kManyCorrectedSinceBoot : 1)) return;
  const bool grave = round.only && !corrected && part.component != Component::pcie;
  round
      .say(part, corrected ? "earlier-corrected-errors" : "earlier-errors",
           grave ? HealthState::quarantined : HealthState::watch,
           subject(part) + " has had " + errors_text(kind, value) +
               " since the host was started, at an unknown time")
      .after(1);
}

}  // namespace

void ErrorRules::judge(const Part& part, Cooling& cooling, Round& round) {
  for (const Measure& measure : part.measures) {
    if (!std::isfinite(measure.value)) continue;
    if (measure.metric == metric::kCorrectedErrors) {
      count(part, measure.value, FaultKind::corrected_error, corrected_, round);
    } else if (measure.metric == metric::kUncorrectedErrors) {
      count(part, measure.value, FaultKind::uncorrected_error, uncorrected_, round);
    } else if (measure.metric == metric::kFatalErrors) {
      count(part, measure.value, FaultKind::fatal_error, fatal_, round);
    } else if (measure.metric == metric::kThrottles &&
               throttled_.add(throttles_.add(measure.value) > 0, kThrottleReadings) >=
                   kLastingThrottling) {
      cooling.note_throttling(round.now.at);
      round
          .say(part, "throttled", HealthState::watch,
               subject(part) + " is slowed down for heat most of the time")
          .load_related();
    }
  }
}

void ErrorRules::count(const Part& part, double value, FaultKind kind, Counter& counter,
                       Round& round) {
  if (!counter.started()) judge_first_count(part, value, kind, round);
  const double growth = counter.add(value);
  if (growth <= 0 || (kind != FaultKind::corrected_error && growth > kMostUncorrected)) return;
  tally_.add({part.component, part.name, part.need, kind, growth}, round);
}

void ErrorRules::clear() {
  corrected_.rebase();
  uncorrected_.rebase();
  fatal_.rebase();
  throttled_ = {};
  tally_ = {};
}

}  // namespace wardom::core::judging
