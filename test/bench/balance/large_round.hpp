// The time and the memory of one round of the planner in a large, contended domain with rules.
#pragma once

#include <cstddef>

#include "libha/core/model/balance.hpp"

namespace wardom::replay {

inline constexpr std::size_t kLargeHosts = 128;
inline constexpr std::size_t kLargeGuests = 5000;

struct RoundCost {
  double median_ms{0};  // of processor time
  double max_ms{0};
  double peak_mib{0};  // that the scene and the planner add to the process; call it first
  std::size_t moves{0};
};

RoundCost measure_large_round(const core::BalancePolicy& policy);

}  // namespace wardom::replay
