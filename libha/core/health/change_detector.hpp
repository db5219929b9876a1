// Change detection for a series that no rule knows. Such series follow the load, the day and the
// week, so a level counts as changed only if it stays far outside all that two weeks have shown.
#pragma once

#include <array>
#include <cstddef>
#include <limits>
#include <optional>

#include "libha/core/base/time.hpp"

namespace wardom::core::judging {

class ChangeDetector {
 public:
  // The least difference that matters: the larger of the two.
  struct Margin {
    double absolute{0};
    double share{0};  // of the usual level
    bool falls_too{false};
  };
  struct Change {
    double level{0};
    double lowest{0};  // of the usual hourly means
    double highest{0};
  };

  // `hour`: over how long a mean is taken; 24 of them are a day.
  const std::optional<Change>& add(double value, Instant at, Duration hour, const Margin& margin);

 private:
  static constexpr std::size_t kDays = 14;
  struct Range {
    float lowest{std::numeric_limits<float>::max()};
    float highest{std::numeric_limits<float>::lowest()};
    void include(float low, float high);
  };

  void end_hour(double mean, const Margin& margin);

  double sum_{0};
  unsigned values_{0};
  Instant hour_began_{};
  std::size_t hours_{0};
  Range today_{};
  std::array<Range, kDays> days_{};
  unsigned hours_outside_{0};
  std::optional<Change> change_{};
};

}  // namespace wardom::core::judging
