#include "libha/core/health/change_detector.hpp"

#include <algorithm>
#include <cmath>

namespace wardom::core::judging {
namespace {

constexpr std::size_t kHoursOfADay = 24;
constexpr std::size_t kLearningDays = 7;
constexpr unsigned kHoursOutside = 3;
constexpr double kLargestLevel = 1e30;

}  // namespace

void ChangeDetector::Range::include(float low, float high) {
  lowest = std::min(lowest, low);
  highest = std::max(highest, high);
}

const std::optional<ChangeDetector::Change>& ChangeDetector::add(double value, Instant at,
                                                                 Duration hour,
                                                                 const Margin& margin) {
  if (values_ > 0 && at - hour_began_ >= hour) {
    end_hour(std::clamp(sum_ / values_, -kLargestLevel, kLargestLevel), margin);
    sum_ = 0;
    values_ = 0;
  }
  if (values_++ == 0) hour_began_ = at;
  sum_ += value;
  return change_;
}

void ChangeDetector::end_hour(double mean, const Margin& margin) {
  change_.reset();
  if (hours_ >= kLearningDays * kHoursOfADay) {
    Range usual;
    for (const Range& day : days_) usual.include(day.lowest, day.highest);
    const double room = std::max({margin.absolute, margin.share * std::abs(usual.highest),
                                  static_cast<double>(usual.highest - usual.lowest)});
    const bool outside =
        mean > usual.highest + room || (margin.falls_too && mean < usual.lowest - room);
    hours_outside_ = outside ? hours_outside_ + 1 : 0;
    if (hours_outside_ >= kHoursOutside) change_ = Change{mean, usual.lowest, usual.highest};
  }
  // A change that begins late in a day must not be learnt before it was told.
  if (hours_outside_ == 0 || change_)
    today_.include(static_cast<float>(mean), static_cast<float>(mean));
  if (++hours_ % kHoursOfADay == 0) {
    days_[hours_ / kHoursOfADay % kDays] = today_;
    today_ = {};
  }
}

}  // namespace wardom::core::judging
