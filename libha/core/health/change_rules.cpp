#include "libha/core/health/change_rules.hpp"

#include <array>
#include <string>

#include "libha/core/health/thermometer.hpp"

namespace wardom::core::judging {
namespace {

constexpr int kIntervalsOfAMean = 360;

struct Followed {
  Metric metric;
  std::string_view words;
  ChangeDetector::Margin margin;
};
// Use, traffic and power are left out: they change whenever guests come or go.
constexpr std::array kFollowed{
    Followed{metric::kTemperature, "temperature", {15, 0, false}},
    Followed{metric::kFanRpm, "speed", {1000, 0.4, true}},
    Followed{metric::kFanPercent, "speed", {30, 0, true}},
    Followed{metric::kVolts, "voltage", {0.1, 0.05, true}},
    Followed{metric::kLatency, "latency", {20, 2, false}},
    Followed{metric::kRequestTime, "time for a request", {20, 2, false}},
    Followed{metric::kJitter, "jitter", {20, 2, false}},
    Followed{metric::kPressure, "pressure", {25, 0, false}},
};

}  // namespace

void ChangeRules::judge(const Part& part, Round& round) {
  for (std::size_t i = 0; followed_ == kNone && i < kFollowed.size(); ++i)
    if (measure_of(part, kFollowed[i].metric) != nullptr) followed_ = i;
  if (followed_ == kNone) return;
  const Followed& series = kFollowed[followed_];
  const Measure* measure = measure_of(part, series.metric);
  if (measure == nullptr) return;
  double value = measure->value;
  if (series.metric == metric::kTemperature && !is_a_temperature(value)) return;
  if (series.metric == metric::kRequestTime) {
    const Measure* requests = measure_of(part, metric::kRequests);
    const double count = requests == nullptr ? 0 : requests_.add(requests->value);
    const double time = request_time_.add(value);
    if (count <= 0) return;
    value = time / count;
  }
  const auto& change =
      detector_.add(value, round.now.at, kIntervalsOfAMean * round.policy.interval, series.margin);
  if (!change) return;
  const std::string unit = " " + std::string{series.metric.unit};
  round
      .say(part, "changed", HealthState::watch,
           subject(part) + " has changed: its " + std::string{series.words} + " stays at about " +
               number(change->level) + unit + ", where " + number(change->lowest) + " to " +
               number(change->highest) + unit + " was usual")
      .by(Basis::change)
      .shared(part.component == Component::temperature || part.component == Component::network ||
              part.component == Component::storage);
}

}  // namespace wardom::core::judging
