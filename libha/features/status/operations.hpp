// The operations in progress, and which problems they have caused.
#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "libha/api/operations.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

// The commands that run, and the maintenances, reboots and shutdown that the state volume records.
// `guests`: how many each host has that are to run.
std::vector<api::Operation> all_operations(const StatusContext& sight,
                                           const std::map<HostId, std::size_t>& guests = {});

// Such a problem gets the operation's id, and loses its remedy, which could work against that.
void attribute_to_operations(const StatusContext& sight, std::vector<wire::ShownProblem>& problems);

}  // namespace wardom::daemon
