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
// The spread is this share of the way from the demand to its peak: who was busy may be so again.
constexpr double kSpreadOfPeak = 0.2;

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

DemandEstimator::DemandEstimator(Duration interval)
    : interval_(std::max<Duration>(interval, std::chrono::milliseconds{1})) {}

void DemandEstimator::seed(const Demand& demand) {
  cpu_ = {demand.cpu / 1000.0, kCpuIntervals};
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
  const double cpu = vcpus_ > 0 ? std::min(cpu_.value, vcpus_) : cpu_.value;
  const double peak = vcpus_ > 0 ? std::min(peak_, vcpus_) : peak_;
  return Demand{.cpu = whole_figure(cpu * 1000),
                .cpu_spread = whole_figure(kSpreadOfPeak * (peak - cpu) * 1000),
                .steal = whole_figure(std::min(steal_.value, cpu) * 1000),
                .memory_mib = whole_figure(memory_.value),
                .disk_kib_per_second = whole_figure(disk_.value / 1024),
                .network_kib_per_second = whole_figure(network_.value / 1024)};
}

}  // namespace wardom::core
