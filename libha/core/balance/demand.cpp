#include "libha/core/balance/demand.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>

namespace wardom::core {
namespace {

// Time constants, in intervals.
constexpr double kRecentIntervals = 5;
constexpr double kSpreadIntervals = 120;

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
  cpu_ = {demand.cpu / 1000.0, kRecentIntervals};
  variance_ = {std::pow(demand.cpu_spread / 1000.0, 2), kSpreadIntervals};
  steal_ = {};  // it has waited on another host
  memory_ = {static_cast<double>(demand.memory_mib), kRecentIntervals};
  disk_ = {demand.disk_kib_per_second * 1024.0, kRecentIntervals};
  network_ = {demand.network_kib_per_second * 1024.0, kRecentIntervals};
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
  if (cpu_.span > 0) variance_.add(std::pow(cpu - cpu_.value, 2), step, kSpreadIntervals);
  cpu_.add(cpu, step, kRecentIntervals);
  steal_.add(std::min(steal, cpu), step, kRecentIntervals);
  const auto add = [&](Average& average, const std::optional<double>& reading) {
    if (reading) average.add(sane_reading(*reading), step, kRecentIntervals);
  };
  add(memory_, load.memory_mib);
  add(disk_, load.disk_bytes_per_second);
  add(network_, load.network_bytes_per_second);
}

std::optional<Demand> DemandEstimator::demand() const {
  if (seen_ < 1 - 1e-9) return std::nullopt;
  const double cpu = vcpus_ > 0 ? std::min(cpu_.value, vcpus_) : cpu_.value;
  return Demand{.cpu = whole_figure(cpu * 1000),
                .cpu_spread = whole_figure(std::sqrt(variance_.value) * 1000),
                .steal = whole_figure(std::min(steal_.value, cpu) * 1000),
                .memory_mib = whole_figure(memory_.value),
                .disk_kib_per_second = whole_figure(disk_.value / 1024),
                .network_kib_per_second = whole_figure(network_.value / 1024)};
}

}  // namespace wardom::core
