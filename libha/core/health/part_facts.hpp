// The rules that need no past: what a part says of itself, weighed by what its loss would do.
#pragma once

#include <span>

#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

// Any part but a supply, a fan or a temperature. `worked`: it was seen in order before.
void judge_condition(const Part& part, bool worked, Round& round);

struct Supply {
  const Part* part{nullptr};
  bool worked{false};
  bool removed{false};  // it has worked, and has been absent for a while
};
// It is the supplies' redundancy group, and reports a fault.
bool is_lost_power_redundancy(const Part& part);
// All parts of Component::power of one sample.
void judge_supplies(std::span<const Supply> supplies, bool redundancy_lost, Round& round);

}  // namespace wardom::core::judging
