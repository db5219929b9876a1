#include "libha/core/health/series.hpp"

#include <algorithm>
#include <cmath>

namespace wardom::core::judging {
namespace {

constexpr unsigned kLongestDip = 30;  // readings

}  // namespace

double Counter::add(double value) {
  if (!last_) {
    last_ = counted_ = value;
    return 0;
  }
  if (dip_readings_ > 0) --dip_readings_;
  if (value < counted_) {
    if (dip_readings_ == 0) before_dip_ = counted_;
    dip_readings_ = kLongestDip;
    last_ = counted_ = value;
    return 0;
  }
  const double confirmed = std::min(value, *last_);
  last_ = value;
  if (dip_readings_ > 0 && confirmed >= before_dip_) {
    counted_ = std::max(counted_, before_dip_);
    dip_readings_ = 0;
  }
  const double growth = confirmed - counted_;
  counted_ = confirmed;
  return growth;
}

void Counter::rebase() { counted_ = last_.value_or(0); }

double FadingSum::add(double amount, Instant at, Duration span) {
  if (sum_ > 0)
    sum_ *= std::exp(-static_cast<double>((at - at_).count()) / static_cast<double>(span.count()));
  at_ = at;
  sum_ += amount;
  return sum_;
}

}  // namespace wardom::core::judging
