// Guests that suffer together point at their host.
#pragma once

#include <span>

#include "libha/core/health/series.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

class GuestRules {
 public:
  void judge(std::span<const GuestLoad> guests, Round& round);

 private:
  Recent starved_{};
  Recent slow_disks_{};
};

}  // namespace wardom::core::judging
