// Faults that come together, as they do in a real site.
#pragma once

#include <cstddef>
#include <vector>

#include "test/sim/world.hpp"

namespace wardom::sim {

// Adds at most one event to a round's faults, or puts it in their place.
void draw_site_event(const Options& options, std::size_t round, std::vector<Fault>& faults);
// The same for events in which some hosts lack the state volume while others have it.
void draw_lone_host(const Options& options, std::size_t round, std::vector<Fault>& faults);
// Adds a stall of the guests' store alone, for one host or several.
void draw_store_stall(const Options& options, std::size_t round, std::vector<Fault>& faults);
// Restarts of wardomd and of the keeper, which NoHarm takes for no excuse.
void draw_restarts(const Options& options, std::size_t round, std::vector<Fault>& faults);

}  // namespace wardom::sim
