// Change detection for one part: which of its series is followed, and what is said of it.
#pragma once

#include <cstddef>
#include <cstdint>

#include "libha/core/health/change_detector.hpp"
#include "libha/core/health/series.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

class ChangeRules {
 public:
  void judge(const Part& part, Round& round);

 private:
  static constexpr std::size_t kNone = SIZE_MAX;

  ChangeDetector detector_{};
  std::size_t followed_{kNone};  // the first series of use that the part has reported
  Counter requests_{};
  Counter request_time_{};
};

}  // namespace wardom::core::judging
