#include "libha/core/health/service_rules.hpp"

#include <utility>

namespace wardom::core::judging {
namespace {

constexpr int kEpisodeIntervals = 720;
// Fading sums of three and of five.
constexpr double kSomeEpisodes = 2.2;
constexpr double kManyEpisodes = 4.2;

constexpr double kSlowMs = 500;
constexpr unsigned kSlowReadings = 24;
constexpr int kLastingSlowness = 20;

}  // namespace

void ServiceRules::judge(const Part& service, Round& round) {
  if (const Measure* latency = measure_of(service, metric::kLatency)) {
    const bool slow = latency->value >= kSlowMs;
    if (slow_.add(slow, kSlowReadings) >= kLastingSlowness && slow)
      round
          .say(service, "slow", HealthState::watch,
               subject(service) + " keeps taking about " + number(latency->value) + " ms to answer")
          .shared(service.component == Component::storage);
  }
  const Measure* restarts = measure_of(service, metric::kRestarts);
  const Measure* hangs = measure_of(service, metric::kHangs);
  const bool restarted = restarts != nullptr && restarts_.add(restarts->value) > 0;
  const bool hung = hangs != nullptr && hangs_.add(hangs->value) > 0;
  // A hang that lasts is one episode, and the restart that ends it belongs to it.
  const bool goes_on = std::exchange(hung_, hung);
  if (goes_on || (!restarted && !hung)) return;
  const Duration span = kEpisodeIntervals * round.policy.interval;
  const double episodes = episodes_.add(1, round.now.at, span);
  if (episodes >= kSomeEpisodes)
    round
        .say(service, "service-unsteady",
             episodes >= kManyEpisodes ? HealthState::quarantined : HealthState::watch,
             subject(service) + " has hung or been restarted at least " +
                 counted(episodes, "time") + " in about " + span_text(span))
        .after(1)
        .by(Basis::trend);
}

}  // namespace wardom::core::judging
