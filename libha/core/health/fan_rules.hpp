// One fan: whether it has failed, and since when.
#pragma once

#include <optional>

#include "libha/core/health/cooling.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

class FanRules {
 public:
  void judge(const Part& fan, Cooling& cooling, Round& round);
  // Boards report a connector without a fan as a failed fan, or as one that rests.
  bool exists() const { return has_turned_ || worked_at_; }
  // It has turned before wardom-health was restarted.
  void recall_turning() { has_turned_ = true; }

 private:
  std::optional<Instant> worked_at_{};
  bool has_turned_{false};
  unsigned failed_readings_{0};
};

}  // namespace wardom::core::judging
