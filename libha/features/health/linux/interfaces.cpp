#include "libha/features/health/linux/interfaces.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netinet/in.h>

#include <algorithm>
#include <cstring>
#include <string_view>

#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {
namespace {

bool is_of_guest(std::string_view name) {
  return starts_with_any(name, {"vnet", "tap", "macvtap"});
}

bool is_address(const sockaddr& own, const std::string& text) {
  const auto numeric = text.substr(0, text.find('%'));
  if (own.sa_family == AF_INET) {
    in_addr address{};
    return ::inet_pton(AF_INET, numeric.c_str(), &address) == 1 &&
           address.s_addr == reinterpret_cast<const sockaddr_in&>(own).sin_addr.s_addr;
  }
  in6_addr address{};
  return own.sa_family == AF_INET6 && ::inet_pton(AF_INET6, numeric.c_str(), &address) == 1 &&
         IN6_ARE_ADDR_EQUAL(&address, &reinterpret_cast<const sockaddr_in6&>(own).sin6_addr);
}

core::Need need_from_above(const std::map<std::string, Interface>& all,
                           const std::set<std::string>& working, const std::string& name,
                           unsigned depth) {
  constexpr unsigned kMaxDepth = 8;
  const auto& own = all.at(name);
  if (own.in_use) return core::Need::essential;
  auto need = core::Need::unknown;
  if (depth > kMaxDepth) return need;
  for (const auto& upper : own.upper) {
    const bool has_spare = std::ranges::any_of(all.at(upper).lower, [&](const auto& other) {
      return other != name && working.contains(other);
    });
    const auto one =
        has_spare ? core::Need::redundant : need_from_above(all, working, upper, depth + 1);
    if (one == core::Need::essential) return one;
    if (one == core::Need::redundant) need = one;
  }
  return need;
}

}  // namespace

std::map<std::string, Interface> find_interfaces(const Tree& tree,
                                                 const std::set<std::string>& addressed) {
  const std::string top = "sys/class/net/";
  std::map<std::string, Interface> all;
  for (const auto& name : tree.names(top)) {
    const bool passed_over = is_of_guest(name) || name.starts_with("veth") || name == "lo";
    if (addressed.contains(name) || !passed_over) all[name].in_use = addressed.contains(name);
  }
  const auto stack = [&all](const std::string& upper, const std::string& lower) {
    if (!all.contains(upper)) return;
    if (is_of_guest(lower)) all[upper].in_use = true;
    if (!all.contains(lower)) return;
    all[upper].lower.insert(lower);
    all[lower].upper.insert(upper);
  };
  for (auto& [name, own] : all) {
    const auto directory = top + name + "/";
    if (name == "ovs-system") continue;  // the ports of all Open vSwitch bridges: none is a spare
    for (const auto& entry : tree.names(directory)) {
      if (entry == "device") {
        own.is_virtual_function = tree.has(directory + "device/physfn");
        own.is_port = !own.is_virtual_function;
      }
      if (entry == "bonding") own.is_bond = true;
      if (entry.starts_with("lower_")) stack(name, entry.substr(std::strlen("lower_")));
      if (entry.starts_with("upper_macvtap")) own.in_use = true;
    }
    // A copy of the tree may lack the links above.
    for (const auto& port : tree.names(directory + "brif")) stack(name, port);
    const auto legs = tree.line(directory + "bonding/slaves");
    for (const auto leg : split(legs)) stack(name, std::string(leg));
  }
  return all;
}

std::set<std::string> interfaces_with(const std::vector<std::string>& addresses) {
  std::set<std::string> names;
  ifaddrs* list = nullptr;
  if (addresses.empty() || ::getifaddrs(&list) != 0) return names;
  for (const auto* entry = list; entry != nullptr; entry = entry->ifa_next)
    for (const auto& address : addresses)
      if (entry->ifa_addr != nullptr && is_address(*entry->ifa_addr, address))
        names.emplace(after(entry->ifa_name, "", ":"));  // "eth0:1" is a label of eth0
  ::freeifaddrs(list);
  return names;
}

core::Need need_of_interface(const std::map<std::string, Interface>& all,
                             const std::set<std::string>& working, const std::string& name) {
  return need_from_above(all, working, name, 0);
}

}  // namespace wardom::health_linux
