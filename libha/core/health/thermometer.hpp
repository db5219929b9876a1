// One temperature sensor, cleaned: whether to believe it, and where it is heading.
#pragma once

#include <array>
#include <cstddef>
#include <optional>

#include "libha/core/base/time.hpp"
#include "libha/core/health/series.hpp"

namespace wardom::core::judging {

// Not one of the values that sensors give when they have none.
bool is_a_temperature(double celsius);

class Thermometer {
 public:
  // false: the value is impossible, and was left out.
  bool add(double celsius);

  // It has often jumped or been impossible of late.
  bool erratic() const;
  // It came above `line` in steps that a real temperature makes, or has gone on rising since a
  // jump.
  bool climbed_above(double line) const;
  // It has changed since it last jumped.
  bool moves() const { return moves_; }

 private:
  std::optional<double> last_{};
  double jumped_to_{0};
  double lowest_since_jump_{0};
  unsigned rises_since_jump_{0};
  bool moves_{false};
  Recent wild_{};
};

// The last readings of a temperature.
class Climb {
 public:
  void add(double celsius, Instant at);
  // Degrees a second, if it has risen steadily. A step, or a rise that levels off, is no climb.
  std::optional<double> rate() const;

 private:
  static constexpr std::size_t kBlocks = 4;
  static constexpr std::size_t kShortBlock = 3;
  static constexpr std::size_t kLongBlock = 15;
  static constexpr std::size_t kKept = kBlocks * kLongBlock;

  std::optional<double> rate_over(std::size_t block) const;

  std::array<float, kKept> values_{};
  std::array<Instant, kKept> times_{};
  std::size_t added_{0};
};

}  // namespace wardom::core::judging
