// One fan: whether it has failed, and since when.
#pragma once

#include <optional>

#include "libha/core/health/cooling.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

class FanRules {
 public:
  void judge(const Part& fan, Cooling& cooling, Round& round);

 private:
  std::optional<Instant> worked_at_{};
  bool has_turned_{false};
  unsigned failed_readings_{0};
};

}  // namespace wardom::core::judging
