#include "libha/core/health/link_rules.hpp"

#include <algorithm>
#include <string>

namespace wardom::core::judging {
namespace {

constexpr unsigned kLinkReadings = 24;
constexpr int kLastingErrors = 10;
constexpr double kLeastErrors = 5;  // in one reading
constexpr double kSomeErrors = 0.001;
constexpr double kManyErrors = 0.02;

constexpr int kFlapIntervals = 90;
constexpr double kMostChangesOfOneReading = 2;  // down and up; a counter that leaps counts as that
constexpr double kSomeFlaps = 5;
constexpr double kManyFlaps = 10;

constexpr double kBeatLoss = 10;  // percent
constexpr int kLastingLoss = 20;

HealthState by_need(const Part& link) {
  return link.need == Need::essential ? HealthState::evacuating
         : link.need == Need::unknown ? HealthState::quarantined
                                      : HealthState::watch;
}

const char* need_text(const Part& link) {
  return link.need == Need::essential ? ", and the host depends on it" : "";
}

}  // namespace

void LinkRules::judge(const Part& link, Round& round) {
  const Measure* packets = measure_of(link, metric::kPackets);
  const Measure* errors = measure_of(link, metric::kErrors);
  if (packets != nullptr && errors != nullptr)
    judge_errors(link, packets_.add(packets->value), errors_.add(errors->value), round);
  if (const Measure* changes = measure_of(link, metric::kCarrierChanges))
    judge_flaps(link, carrier_changes_.add(changes->value), round);
  if (const Measure* loss = measure_of(link, metric::kLoss)) {
    const bool lossy = loss->value >= kBeatLoss;
    if (lossy_.add(lossy, kLinkReadings) >= kLastingLoss && lossy)
      round
          .say(link, "beats-lost", HealthState::watch,
               subject(link) + " keeps losing about " + number(loss->value) + " % of the beats")
          .shared();
  }
}

void LinkRules::judge_errors(const Part& link, double packets, double errors, Round& round) {
  const double share = errors < kLeastErrors ? 0 : errors / (packets + errors);
  const bool some = some_errors_.add(share >= kSomeErrors, kLinkReadings) >= kLastingErrors;
  const bool many = many_errors_.add(share >= kManyErrors, kLinkReadings) >= kLastingErrors;
  if (!some || share < kSomeErrors) return;
  const bool grave = many && share >= kManyErrors;
  round
      .say(link, "link-errors", grave ? by_need(link) : HealthState::watch,
           subject(link) + " keeps having errors in about " + number(100 * share) +
               " % of its packets" + need_text(link))
      .after(1)
      .by(Basis::trend)
      .shared();
}

void LinkRules::judge_flaps(const Part& link, double changes, Round& round) {
  if (changes <= 0) return;
  const Duration span = kFlapIntervals * round.policy.interval;
  const double flaps = flaps_.add(std::min(changes, kMostChangesOfOneReading), round.now.at, span);
  if (flaps < kSomeFlaps) return;
  round
      .say(link, "link-flaps", flaps >= kManyFlaps ? by_need(link) : HealthState::watch,
           subject(link) + " has lost or regained its carrier at least " + counted(flaps, "time") +
               " in about " + span_text(span) + need_text(link))
      .after(1)
      .by(Basis::trend)
      .shared();
}

}  // namespace wardom::core::judging
