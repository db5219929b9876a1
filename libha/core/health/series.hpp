// What the judge's rules remember of a series, each in a few bytes.
#pragma once

#include <bit>
#include <cstdint>
#include <optional>

#include "libha/core/base/time.hpp"

namespace wardom::core::judging {

// A raw counter, cleaned. What it held at the first reading is no growth, nor is a wrap, a reset,
// a return from a dip, or a value that is gone again at the next reading.
class Counter {
 public:
  // The growth that this reading confirms, which is that of the reading before.
  double add(double value);
  bool started() const { return last_.has_value(); }
  // Growth that is not confirmed yet will not count.
  void rebase();

 private:
  std::optional<double> last_{};
  double counted_{0};
  double before_dip_{0};
  unsigned dip_readings_{0};  // for which a return to `before_dip_` is expected
};

// A sum that fades: it is about what was added within the last `span`.
class FadingSum {
 public:
  double add(double amount, Instant at, Duration span);

 private:
  double sum_{0};
  Instant at_{};
};

// In which of the last 32 readings something held.
class Recent {
 public:
  // In how many of the last `readings`, this one included.
  int add(bool held, unsigned readings) {
    bits_ = bits_ << 1U | (held ? 1U : 0U);
    return count(readings);
  }
  int count(unsigned readings) const {
    return std::popcount(bits_ & ((std::uint64_t{1} << readings) - 1));
  }

 private:
  std::uint32_t bits_{0};
};

}  // namespace wardom::core::judging
