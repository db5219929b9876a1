// Which host is asked again for a guest that every possible host has refused.
#pragma once

#include <vector>

#include "libha/core/placement/placement.hpp"

namespace wardom::core {

// Where the guest would go if it were the only one, and `excluded` had refused it.
Place place_without(std::vector<HostId> excluded, Seeker request, const std::vector<Candidate>& fit,
                    const PlacementPolicy& policy);

// `request.tried` has the latest refusal first. Returns as much of its beginning as leaves the
// guest a host. So the earliest refusal is asked again, and the hosts take turns.
std::vector<HostId> still_excluded(const Seeker& request, const std::vector<Candidate>& fit,
                                   const PlacementPolicy& policy);

}  // namespace wardom::core
