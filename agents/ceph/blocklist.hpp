// Entries of Ceph's blocklist for whole addresses.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agents/ceph/cluster.hpp"

namespace wardom::ceph {

enum class Change : std::uint8_t { add, remove };

// Tries it on an entry that is no address.
bool may_change_blocklist(const Cluster& cluster, Change change);

// Those of the addresses that still need this change. An entry that expires within a year does not
// count as added.
std::vector<std::string> unchanged(const Cluster& cluster, Change change,
                                   const std::vector<std::string>& addresses);

// Sends nothing after `not_after_ns` of CLOCK_BOOTTIME.
void change_blocklist(const Cluster& cluster, Change change,
                      const std::vector<std::string>& addresses, std::int64_t not_after_ns);

}  // namespace wardom::ceph
