#include "libha/adapters/power/redfish/own_chassis.hpp"

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <iterator>

namespace wardom::redfish {
namespace {

// From the most to the least like a server.
enum class Shape : std::uint8_t { node, server, other, part };

bool has_type(const Chassis& chassis, std::initializer_list<std::string_view> types) {
  return std::ranges::contains(types, chassis.type);
}

Shape shape_of(const Chassis& chassis) {
  if (is_node(chassis)) return Shape::node;
  if (has_type(chassis, {"RackMount", "StandAlone"})) return Shape::server;
  return has_type(chassis, {"Card", "Component"}) ? Shape::part : Shape::other;
}

// "Enclosure" is also the standard's type for whatever fits no other. Only the innermost chassis
// around a system names that system.
bool is_shared(const Chassis& chassis, std::string_view system) {
  return has_type(chassis, {"Rack", "RackGroup", "Row", "Pod"}) ||
         (chassis.type == "Enclosure" && chassis.systems.empty()) ||
         std::ranges::any_of(chassis.systems,
                             [&](const auto& named) { return !named.empty() && named != system; });
}

}  // namespace

bool is_node(const Chassis& chassis) {
  return has_type(chassis, {"Blade", "Sled", "Cartridge", "Drawer", "Shelf"});
}

std::vector<Chassis> own_chassis(std::vector<Chassis> linked, std::string_view system_path) {
  std::erase_if(
      linked, [&](const Chassis& one) { return is_shared(one, without_last_slash(system_path)); });
  if (linked.empty()) return linked;
  const auto best = shape_of(*std::ranges::min_element(linked, {}, shape_of));
  std::erase_if(linked, [&](const Chassis& one) { return shape_of(one) != best; });
  std::vector<Chassis> innermost;
  std::ranges::copy_if(linked, std::back_inserter(innermost), [&](const Chassis& outer) {
    return std::ranges::none_of(linked, [&](const Chassis& inner) {
      return inner.contained_by == outer.path || std::ranges::contains(outer.contains, inner.path);
    });
  });
  return innermost.empty() ? linked : innermost;  // empty: the links go in a circle
}

}  // namespace wardom::redfish
