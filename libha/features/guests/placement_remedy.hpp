// What would give a guest a place, by the reasons of the hosts that could not take it. Any thread.
#pragma once

#include "libha/core/model/problem.hpp"
#include "libha/core/placement/groups.hpp"

namespace wardom::daemon {

// Makes that the only part of `problem`. `runs`: the guest has not lost its host yet.
void set_placement_remedy(core::Problem& problem, const core::Seeker& guest,
                          const core::Place& place, const core::GuestGroups& groups, bool runs);

}  // namespace wardom::daemon
