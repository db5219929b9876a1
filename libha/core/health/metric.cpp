#include "libha/core/health/metric.hpp"

#include <algorithm>
#include <array>

namespace wardom::core {
namespace {

constexpr auto kAllMetrics = std::to_array<Metric>({
    metric::kTemperature,
    metric::kFanRpm,
    metric::kFanPercent,
    metric::kVolts,
    metric::kWatts,
    metric::kCorrectedErrors,
    metric::kUncorrectedErrors,
    metric::kFatalErrors,
    metric::kThrottles,
    metric::kPowerOnHours,
    metric::kSmart5,
    metric::kSmart10,
    metric::kSmart12,
    metric::kSmart187,
    metric::kSmart188,
    metric::kSmart189,
    metric::kSmart196,
    metric::kSmart197,
    metric::kSmart198,
    metric::kSmart199,
    metric::kMediaErrors,
    metric::kGrownDefects,
    metric::kLifeUsed,
    metric::kSpare,
    metric::kRequests,
    metric::kRequestTime,
    metric::kLatency,
    metric::kUsed,
    metric::kPackets,
    metric::kErrors,
    metric::kDrops,
    metric::kCarrierChanges,
    metric::kLoss,
    metric::kJitter,
    metric::kPressure,
    metric::kRestarts,
    metric::kHangs,
});

}  // namespace

std::span<const Metric> all_metrics() { return kAllMetrics; }

const Metric* metric_called(std::string_view name) {
  const auto* found = std::ranges::find(kAllMetrics, name, &Metric::name);
  return found == kAllMetrics.end() ? nullptr : found;
}

}  // namespace wardom::core
