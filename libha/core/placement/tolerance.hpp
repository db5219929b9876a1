// Whether the guests of any N hosts that die would find room on the others. Pure and deterministic;
// it shares nothing with its caller, so it may run on any thread.
//
// A set of deaths is tolerated only if an arrangement of its guests has been found. Where there are
// too many sets to try them all, the most severe ones are tried (docs/reference/balancing.md).
#pragma once

#include <cstdint>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/placement/placement.hpp"

namespace wardom::core {

struct Resident {
  Seeker seeker;
  HostId host;
};

struct Occupancy {
  std::vector<Candidate> hosts{};  // with all their guests counted
  // Those that Wardom would restart. One whose host is not among `hosts` needs room in any case.
  std::vector<Resident> guests{};
};

// Which guests without a place count. One that no other host could ever run does not.
enum class Counted : std::uint8_t { all, lacking_memory };

struct Shortfall {
  // Of the guests without a place, summed over the sets of deaths that were tried. 0: all have one.
  std::uint64_t mib{0};
  std::vector<HostId> lost{};  // the worst of these sets
};

// Takes some milliseconds at 128 hosts and 5,000 guests.
Shortfall shortfall(const Occupancy& occupancy, const PlacementPolicy& policy, unsigned deaths,
                    Counted counted = Counted::all);
// By how much a change makes it worse for policy.tolerate deaths. Both have the same hosts.
Shortfall added_shortfall(const Occupancy& before, const Occupancy& after,
                          const PlacementPolicy& policy);

// A guest that runs on `from` (kNoHost: it is off) comes to `to`. With from == to it runs there
// and is not counted yet. `restarted`: by Wardom, if its host dies.
void relocate(Occupancy& occupancy, const Seeker& guest, HostId from, HostId to,
              bool restarted = true);

// added_shortfall() of relocate(), for an operator's command. A guest that leaves a host in
// maintenance, or an ill one, is being evacuated and adds none.
Shortfall room_taken(const Occupancy& occupancy, const PlacementPolicy& policy,
                     const GuestEntry& guest, HostId from, HostId to);

}  // namespace wardom::core
