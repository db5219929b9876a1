#include "libha/core/health/thermometer.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>

namespace wardom::core::judging {
namespace {

constexpr double kJump = 8;  // degrees from one reading to the next
constexpr double kWildJump = 20;
constexpr double kRiseAfterJump = 4;
constexpr unsigned kRisesAfterJump = 3;
constexpr unsigned kWildReadings = 16;
constexpr int kErraticAt = 4;
constexpr double kLeastBlockRise = 0.5;

}  // namespace

bool is_a_temperature(double celsius) {
  return celsius > -100 && celsius < 150 && celsius != 0 && celsius != 127 && celsius != 128;
}

bool Thermometer::add(double celsius) {
  if (!is_a_temperature(celsius)) {
    wild_.add(true, kWildReadings);
    return false;
  }
  const double step = std::abs(celsius - last_.value_or(celsius));
  wild_.add(step > kWildJump, kWildReadings);
  if (!last_ || step > kJump) {
    jumped_to_ = lowest_since_jump_ = celsius;
    rises_since_jump_ = 0;
    moves_ = false;
  } else {
    lowest_since_jump_ = std::min(lowest_since_jump_, celsius);
    if (celsius > *last_ && rises_since_jump_ < kRisesAfterJump) ++rises_since_jump_;
    moves_ = moves_ || step > 0;
  }
  last_ = celsius;
  return true;
}

bool Thermometer::erratic() const { return wild_.count(kWildReadings) >= kErraticAt; }

bool Thermometer::climbed_above(double line) const {
  return last_ && *last_ >= line && !erratic() &&
         (lowest_since_jump_ < line ||
          (*last_ - jumped_to_ >= kRiseAfterJump && rises_since_jump_ >= kRisesAfterJump));
}

void Climb::add(double celsius, Instant at) {
  values_[added_ % kKept] = static_cast<float>(celsius);
  times_[added_ % kKept] = at;
  ++added_;
}

std::optional<double> Climb::rate() const {
  const auto fast = rate_over(kShortBlock);
  return fast ? fast : rate_over(kLongBlock);
}

// The median of each block must be above that of the block before.
std::optional<double> Climb::rate_over(std::size_t block) const {
  if (added_ < kBlocks * block) return std::nullopt;
  double level = 0;
  double rise = 0;
  double rise_before = 0;
  for (std::size_t b = 0; b < kBlocks; ++b) {
    std::array<float, kLongBlock> sorted{};
    for (std::size_t i = 0; i < block; ++i)
      sorted[i] = values_[(added_ - (kBlocks - b) * block + i) % kKept];
    std::nth_element(sorted.begin(), sorted.begin() + block / 2, sorted.begin() + block);
    rise_before = rise;
    rise = sorted[block / 2] - level;
    level = sorted[block / 2];
    if (b > 0 && rise < kLeastBlockRise) return std::nullopt;
  }
  const Duration took = times_[(added_ - 1) % kKept] - times_[(added_ - 1 - block) % kKept];
  if (rise < rise_before / 2 || took <= Duration::zero()) return std::nullopt;
  return rise / std::chrono::duration<double>(took).count();
}

}  // namespace wardom::core::judging
