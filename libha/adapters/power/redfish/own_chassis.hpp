// Which of the chassis that a system links have power exactly while that system has. Pure.
//
// An enclosure of blades or nodes, a shelf of disks or a card may stay on when the system is off.
#pragma once

#include <string_view>
#include <vector>

#include "libha/adapters/power/redfish/documents.hpp"

namespace wardom::redfish {

// A blade, sled or the like: a whole server that lies in a shared enclosure.
bool is_node(const Chassis& chassis);
// Of those that hold no other system, the ones that are most like a server; of these, the
// innermost.
std::vector<Chassis> own_chassis(std::vector<Chassis> linked, std::string_view system_path);

}  // namespace wardom::redfish
