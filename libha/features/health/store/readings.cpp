#include "libha/features/health/store/readings.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <utility>

#include "libha/features/health/store/frame.hpp"
#include "libha/features/health/store/stored_text.hpp"

namespace wardom::health_store {
namespace {

std::string series_name(const core::Part& part, const core::Metric& metric) {
  const std::string component = core::to_text(part.component);
  auto name = part.name.empty() ? component : component + "/" + stored_name(part.name);
  return metric.name == component ? name : name + "/" + std::string(metric.name);
}

// Traffic is told by the second, and faults, which are rare, by the hour.
bool counts_traffic(const core::Metric& metric) {
  return metric == core::metric::kRequests || metric == core::metric::kRequestTime ||
         metric == core::metric::kPackets;
}

}  // namespace

// A counter that has fallen has wrapped if that fits its pace. Otherwise it was reset, and what it
// has counted in between is not known.
std::optional<double> Readings::rate(const Counter& before, const Counter& now) {
  const double seconds = std::chrono::duration<double>(now.at - before.at).count();
  if (seconds <= 0 || before.serial != now.serial) return std::nullopt;
  if (now.value >= before.value) return (now.value - before.value) / seconds;
  const double plausible = 10 * before.per_second * seconds + 100;
  for (const int bits : {16, 32, 64}) {
    const double to_wrap = std::ldexp(1.0, bits) - before.value;
    if (to_wrap >= 0 && to_wrap + now.value <= plausible) return (to_wrap + now.value) / seconds;
  }
  return std::nullopt;
}

Reading Readings::of(const core::Sample& sample, Moment now) {
  const auto since = [&](std::optional<Instant>& last, std::int64_t most_s) {
    const auto before = std::exchange(last, now.steady).value_or(now.steady);
    return std::clamp<std::int64_t>(whole_ms(now.steady - before), 0, most_s * 1000);
  };
  auto& source = sources_[sample.source];
  Reading reading{.at_s = now.wall.ms / 1000,
                  .interval_ms = since(source.at, kDaySeconds),
                  .elapsed_ms = since(last_, kDaySeconds)};
  if (!sample.failure.empty() && sample.parts.empty() && sample.guests.empty()) return reading;
  reading.guests = sample.guests;
  std::map<std::string, Counter> counters;
  for (const auto& part : sample.parts)
    for (const auto& measure : part.measures) {
      const auto& metric = measure.metric;
      SeriesValue one{series_name(part, metric), std::string(metric.unit), measure.value};
      if (metric.kind == core::MetricKind::counter) {
        auto& counter = counters[one.name] = {part.serial, now.steady, measure.value};
        const auto before = source.counters.find(one.name);
        const auto per_second =
            before == source.counters.end() ? std::nullopt : rate(before->second, counter);
        if (!per_second) continue;
        counter.per_second = *per_second;
        one.value = counts_traffic(metric) ? *per_second : *per_second * kHourSeconds;
        one.unit += counts_traffic(metric) ? "/s" : "/h";
      }
      if (is_storable(one.value)) reading.values.push_back(std::move(one));
    }
  source.counters = std::move(counters);
  return reading;
}

}  // namespace wardom::health_store
