// Suspends all leases for planned work on the storage or on Wardom, and resumes them (decision
// 0038).
#pragma once

#include <chrono>

#include "libha/admin/volume/volume_change.hpp"

namespace wardom::volume_admin {

// A planned hold that is in force is replaced without a gap.
Outcome<ChangeResult> hold_volume(VolumeChange& change, std::chrono::seconds length);
Outcome<ChangeResult> resume_volume(VolumeChange& change);

}  // namespace wardom::volume_admin
