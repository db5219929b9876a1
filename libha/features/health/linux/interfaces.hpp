// The host's network interfaces at one time: how they are stacked, and which of them it needs.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "libha/core/health/sample.hpp"
#include "libha/features/health/linux/tree.hpp"

namespace wardom::health_linux {

struct Interface {
  bool is_port{false};  // of a network card
  bool is_virtual_function{false};
  bool is_bond{false};
  bool in_use{false};             // it has a link address, or guests are attached to it
  std::set<std::string> lower{};  // a bond's legs, a bridge's ports, a VLAN's parent
  std::set<std::string> upper{};
};

// Without the guests' own interfaces, unless one of them is among `addressed`.
std::map<std::string, Interface> find_interfaces(const Tree& tree,
                                                 const std::set<std::string>& addressed);

// The interfaces of this machine that have one of the numeric addresses.
std::set<std::string> interfaces_with(const std::vector<std::string>& addresses);

// `working`: the interfaces with a carrier. `unknown`: no use of it is known.
core::Need need_of_interface(const std::map<std::string, Interface>& all,
                             const std::set<std::string>& working, const std::string& name);

}  // namespace wardom::health_linux
