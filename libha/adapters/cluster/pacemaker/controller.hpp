// Asks the local Pacemaker controller.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>

namespace wardom::pacemaker {

// Pacemaker's names of the cluster's nodes, by Corosync's node id. Empty if the controller is not
// running or does not answer in time. For short-lived programs: a late call leaves a thread behind.
std::map<std::uint32_t, std::string> node_names(std::chrono::milliseconds timeout);

}  // namespace wardom::pacemaker
