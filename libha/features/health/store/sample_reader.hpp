// Reads the samples of one subject over a period, from the tier that fits.
#pragma once

#include <cstdint>
#include <functional>

#include "libha/features/health/store/database.hpp"
#include "libha/features/health/store/frame.hpp"

namespace wardom::health_store {

struct Period {
  std::int64_t first_s{0};
  std::int64_t last_s{0};
};

// The coarsest tier whose step is at most `step_s`, or a coarser one if that has forgotten the
// period's beginning.
const Tier& tier_for(Database& database, Period period, std::int64_t step_s);

// Every frame that overlaps the period, in the order of time.
void read_frames(Database& database, const Tier& tier, std::int64_t subject, Period period,
                 const std::function<void(std::int64_t at_s, const Frame&)>& take);

}  // namespace wardom::health_store
