// Problems of the two networks, put on the host that they have in common. Each end of a broken link
// only sees the other one fail; from all hosts' observations, every host comes to the same answer.
#pragma once

#include <set>
#include <utility>
#include <vector>

#include "libha/features/status/views.hpp"

namespace wardom::daemon {

// Pairs of hosts between which something is wrong, in either direction; the lower id first.
using HostPairs = std::set<std::pair<HostId, HostId>>;

struct LinkFault {
  std::vector<HostId> at;     // one host; two if either may be at fault; more: the network itself
  std::vector<HostId> peers;  // of the one host
};
// `hosts`: how many could have been affected.
std::vector<LinkFault> locate_faults(HostPairs pairs, std::size_t hosts);

// Links that are down, by what the hosts' beats say; and links that flap or lose packets.
void add_link_problems(const Sight& sight, std::vector<core::Problem>& list);

}  // namespace wardom::daemon
