// One network interface, or the beats on one link.
#pragma once

#include "libha/core/health/series.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

class LinkRules {
 public:
  void judge(const Part& link, Round& round);
  void clear() { *this = {}; }

 private:
  void judge_errors(const Part& link, double packets, double errors, Round& round);
  void judge_flaps(const Part& link, double changes, Round& round);

  Counter packets_{};
  Counter errors_{};
  Counter carrier_changes_{};
  Recent some_errors_{};
  Recent many_errors_{};
  Recent lossy_{};
  FadingSum flaps_{};
};

}  // namespace wardom::core::judging
