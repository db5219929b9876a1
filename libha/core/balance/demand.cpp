#include "libha/core/balance/demand.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>

namespace wardom::core {
namespace {

// Time constants, in intervals.
constexpr double kCpuIntervals = 2;
constexpr double kOtherIntervals = 5;
constexpr double kPeakIntervals = 1440;
constexpr double kUsualIntervals = 240;
constexpr double kForecastIntervals = 5;
constexpr double kFarMiss = 2;  // times the usual one
constexpr int kFarMissesOfShift = 3;
// Until a guest has shown otherwise, a departure of a tenth of a processor is taken to last.
constexpr double kAssumedDeparture = 0.1 * 0.1;
// The spread is at least this share of the way from the demand to its peak: who was busy may be so
// again.
constexpr double kSpreadOfPeak = 0.1;

// Not a number, and less than nothing, are nothing.
double sane_reading(double reading) { return reading > 0 ? std::min(reading, 1e15) : 0; }

std::uint32_t whole_figure(double value) {
  return static_cast<std::uint32_t>(std::min(std::round(value), 4e9));
}

}  // namespace

void DemandEstimator::Average::add(double reading, double step, double time_constant) {
  span += step;
  value += (reading - value) * std::max(step / span, 1 - std::exp(-step / time_constant));
}

bool DemandEstimator::Persistence::add(Point now, double step) {
  since_last += step;
  if (since_last < kForecastIntervals - 1e-6) return false;
  if (last) {
    const double miss = now.recent - forecast(*last);
    far_misses = miss > kFarMiss * std::sqrt(misses.value) ? far_misses + 1 : 0;
    misses.add(miss * miss, since_last, kPeakIntervals / 2);  // its root fades as the peak
    const double departure = last->recent - last->usual;
    const double fade = std::exp(-since_last / kPeakIntervals);
    departures = departures * fade + departure * departure;
    remained = remained * fade + departure * (now.recent - last->usual);
  }
  last = now;
  since_last = 0;
  if (far_misses < kFarMissesOfShift) return false;
  far_misses = 0;
  last->usual = now.recent;
  return true;
}

double DemandEstimator::Persistence::forecast(Point from) const {
  const double lasts = (remained + kAssumedDeparture) / (departures + kAssumedDeparture);
  return std::lerp(from.usual, from.recent, std::clamp(lasts, 0.0, 1.0));
}

DemandEstimator::DemandEstimator(Duration interval)
    : interval_(std::max<Duration>(interval, std::chrono::milliseconds{1})) {}

void DemandEstimator::seed(const Demand& demand) {
  cpu_ = {demand.cpu / 1000.0, kCpuIntervals};
  usual_cpu_ = {cpu_.value, kUsualIntervals / 4};
  peak_ = cpu_.value + demand.cpu_spread / 1000.0 / kSpreadOfPeak;
  steal_ = {};  // it has waited on another host
  memory_ = {static_cast<double>(demand.memory_mib), kOtherIntervals};
  disk_ = {demand.disk_kib_per_second * 1024.0, kOtherIntervals};
  network_ = {demand.network_kib_per_second * 1024.0, kOtherIntervals};
  seen_ = 1;
}

void DemandEstimator::observe(const GuestLoad& load, Instant at) {
  if (!load.cpus || (last_ && at <= *last_)) return;
  constexpr double kFirstStep = 0.1;
  const double step = last_ ? std::chrono::duration<double>(at - *last_) / interval_ : kFirstStep;
  if (last_) seen_ += step;
  last_ = at;
  vcpus_ = load.vcpus;
  const double steal = sane_reading(load.steal.value_or(0));
  double cpu = sane_reading(*load.cpus) + steal;
  if (vcpus_ > 0) cpu = std::min(cpu, vcpus_);
  cpu_.add(cpu, step, kCpuIntervals);
  usual_cpu_.add(cpu, step, kUsualIntervals);
  if (persistence_.add({cpu_.value, usual_cpu_.value}, step))
    usual_cpu_ = {cpu_.value, kFarMissesOfShift * kForecastIntervals};
  // The first readings of a guest are not smoothed yet, and show its boot.
  peak_ = seen_ < 1 ? cpu_.value : std::max(cpu_.value, peak_ * std::exp(-step / kPeakIntervals));
  steal_.add(std::min(steal, cpu), step, kCpuIntervals);
  const auto add = [&](Average& average, const std::optional<double>& reading) {
    if (reading) average.add(sane_reading(*reading), step, kOtherIntervals);
  };
  add(memory_, load.memory_mib);
  add(disk_, load.disk_bytes_per_second);
  add(network_, load.network_bytes_per_second);
}

std::optional<Demand> DemandEstimator::demand() const {
  if (seen_ < 1 - 1e-9) return std::nullopt;
  const double expected = persistence_.forecast({cpu_.value, usual_cpu_.value});
  const double cpu = vcpus_ > 0 ? std::min(expected, vcpus_) : expected;
  const double peak = vcpus_ > 0 ? std::min(peak_, vcpus_) : peak_;
  const double spread =
      std::max(kSpreadOfPeak * (peak - cpu), std::sqrt(persistence_.misses.value));
  return Demand{.cpu = whole_figure(cpu * 1000),
                .cpu_spread = whole_figure(spread * 1000),
                .steal = whole_figure(std::min(steal_.value, cpu) * 1000),
                .memory_mib = whole_figure(memory_.value),
                .disk_kib_per_second = whole_figure(disk_.value / 1024),
                .network_kib_per_second = whole_figure(network_.value / 1024)};
}

}  // namespace wardom::core
