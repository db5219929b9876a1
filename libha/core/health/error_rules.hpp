// The error counters of one part: a DIMM, a PCIe device or a processor.
#pragma once

#include "libha/core/health/cooling.hpp"
#include "libha/core/health/error_tally.hpp"
#include "libha/core/health/series.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

class ErrorRules {
 public:
  void judge(const Part& part, Cooling& cooling, Round& round);
  // The errors so far no longer count.
  void clear();

 private:
  void count(const Part& part, double value, FaultKind kind, Counter& counter, Round& round);

  Counter corrected_{};
  Counter uncorrected_{};
  Counter fatal_{};
  Counter throttles_{};
  Recent throttled_{};
  ErrorTally tally_{};
};

}  // namespace wardom::core::judging
