// The problems and notes of `status`, with hosts' names in them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "libha/api/views.hpp"

namespace wardom::daemon {

// What this host finds by itself.
std::vector<core::Problem> own_problems(const Sight& sight);
// With what the other hosts report: each problem once, and in the same order on every host.
std::vector<core::Problem> domain_problems(const Sight& sight);

// `lost`: guests that are to run, by the host whose boot is over. One problem for each host that is
// no problem any more, with those of its guests that `problems` does not name.
void add_lost_guests(const Sight& sight, const std::map<HostId, std::vector<std::string>>& lost,
                     std::vector<core::Problem>& problems);

}  // namespace wardom::daemon
