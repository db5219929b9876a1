// What the readings of an outlet set must show, beyond what any power device's must
// (docs/internals/decisions/0044). Pure functions.
#pragma once

#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

// A slower poll does not make an older reading count.
inline constexpr Duration kOutletPollCounted = std::chrono::seconds{5};

// Every outlet of this very set has read on shortly before the host's last activity, or since.
bool read_on_before(const MemberEvidence& member, const OutletEvidence& set, const Timing& timing);

// Another device of the host says that it has power, although `set` reads off.
bool is_contradicted(const MemberEvidence& member, const OutletEvidence& set, const Timing& timing);

}  // namespace wardom::core
