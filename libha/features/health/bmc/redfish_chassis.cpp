#include "libha/features/health/bmc/redfish_chassis.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iterator>
#include <set>
#include <utility>

#include "libha/adapters/power/redfish/documents.hpp"
#include "libha/features/health/bmc/parts.hpp"

namespace wardom::health_bmc {
namespace {

using core::Component;
using redfish::string_of;
using redfish::value_at;

constexpr std::size_t kMaxChassis = 64;

std::set<std::string> linked_paths(Resources& resources, const Json& resource, const char* key) {
  std::set<std::string> paths;
  for (const Json* link : entries_of(value_at(resource, {"Links", key})))
    paths.insert(resources.path_of(*link));
  paths.erase("");
  return paths;
}

bool has_component(const Parts& parts, Component component) {
  return std::ranges::contains(parts, component, &core::Part::component);
}

// Services show the same hardware in up to three places, under names that need not match. The
// first place that has a component counts. A later one adds only a fault that the first lacks.
void add_view(Parts& parts, Parts view) {
  const Parts before = parts;
  for (auto& part : view) {
    const auto of_component = [&](const core::Part& other) {
      return other.component == part.component;
    };
    if (std::ranges::none_of(before, of_component)) {
      parts.push_back(std::move(part));
      continue;
    }
    const bool is_known = std::ranges::any_of(before, [&](const core::Part& other) {
      return of_component(other) && gravity(other.condition) >= gravity(part.condition);
    });
    if (!is_faulty(part) || is_known) continue;
    const auto same = std::ranges::find_if(parts, [&](const core::Part& other) {
      return of_component(other) &&
             (other.name == part.name || (!part.serial.empty() && other.serial == part.serial));
    });
    if (same == parts.end()) {
      parts.push_back(std::move(part));
    } else {
      worsen(*same, part.condition, part.says);
    }
  }
}

void add_own_fault(Parts& parts, const char* name, const Json& subsystem,
                   const Resources& resources, core::Sample& sample) {
  auto own = rollup_part(Component::host, name, subsystem, sample);
  if (is_faulty(own) && resources.is_complete() && std::ranges::none_of(parts, is_faulty))
    parts.push_back(std::move(own));
}

}  // namespace

std::vector<OwnChassis> chassis_of_system(Resources& resources, const std::string& system_path,
                                          const Json& system) {
  const auto has_others = [&](const Json& chassis) {
    auto systems = linked_paths(resources, chassis, "ComputerSystems");
    systems.erase(system_path);
    return !systems.empty();
  };
  std::vector<OwnChassis> own;
  const auto linked = linked_paths(resources, system, "Chassis");
  std::set<std::string> unshared;
  for (const auto& path : linked) {
    if (own.size() >= kMaxChassis) break;
    auto chassis = resources.get(path, Pace::always);
    const bool shared = has_others(chassis);
    if (!shared) unshared.insert(path);
    if (!chassis.is_null()) own.push_back({std::move(chassis), true, shared});
  }

  const auto root = resources.get("/redfish/v1", Pace::inventory);
  const auto systems = resources.follow(value_at(root, {"Systems"}), Pace::inventory);
  const bool only_system = entries_of(value_at(systems, {"Members"})).size() == 1;
  const bool has_main = !own.empty();
  for (auto& chassis : resources.members(value_at(root, {"Chassis"}), Pace::inventory)) {
    if (linked.contains(resources.path_of(chassis)) || own.size() >= kMaxChassis) continue;
    const auto contains = linked_paths(resources, chassis, "Contains");
    const bool shared = has_others(chassis) || std::ranges::any_of(linked, [&](const auto& path) {
                          return contains.contains(path);
                        });
    const bool named = linked_paths(resources, chassis, "ComputerSystems").contains(system_path);
    const bool sibling =
        has_main && mentions(string_of(value_at(chassis, {"ChassisType"})), {"blade", "sled"});
    const bool inside =
        unshared.contains(resources.path_of(value_at(chassis, {"Links", "ContainedBy"})));
    if (named || (!shared && !sibling && (only_system || inside)))
      own.push_back({std::move(chassis), !has_main, shared});
  }
  return own;
}

Parts power_subsystem_parts(Resources& resources, const Json& subsystem, Pace pace,
                            core::Sample& sample) {
  const auto& groups = value_at(subsystem, {"PowerSupplyRedundancy"});
  const auto members = resources.members(value_at(subsystem, {"PowerSupplies"}), pace);
  Parts parts;
  std::vector<const Json*> supplies;
  for (const auto& supply : members) {
    supplies.push_back(&supply);
    parts.push_back(supply_part(supply, sample));
  }
  mark_spare_supplies(parts, supplies, groups);
  std::ranges::move(redundancy_parts("Power redundancy", groups, sample),
                    std::back_inserter(parts));
  add_own_fault(parts, "Power subsystem", subsystem, resources, sample);
  return parts;
}

Parts thermal_subsystem_parts(Resources& resources, const Json& subsystem, Pace pace,
                              core::Sample& sample) {
  auto parts = redundancy_parts("Fan redundancy", value_at(subsystem, {"FanRedundancy"}), sample);
  for (const auto& fan : resources.members(value_at(subsystem, {"Fans"}), pace))
    parts.push_back(fan_part(fan, sample));
  add_own_fault(parts, "Thermal subsystem", subsystem, resources, sample);
  return parts;
}

Parts leak_parts(Resources& resources, const Json& owner, core::Sample& sample) {
  const auto detection =
      type_of(owner) == "LeakDetection"
          ? owner
          : resources.follow(value_at(owner, {"LeakDetection"}), Pace::inventory);
  const auto listed = resources.follow(
      value_at(detection.is_null() ? owner : detection, {"LeakDetectors"}), Pace::inventory);
  Parts parts;
  for (const auto& detector : resources.follow_all(value_at(listed, {"Members"}), Pace::sensor))
    parts.push_back(leak_part(detector, sample));
  add_own_fault(parts, "Leak detection", detection, resources, sample);
  return parts;
}

Parts chassis_parts(Resources& resources, const OwnChassis& chassis, core::Sample& sample) {
  const auto link = [&](const char* key) -> const Json& {
    return value_at(chassis.resource, {key});
  };
  // Thermal and Power come first: each has all its sensors and thresholds in one response.
  const auto first = chassis.main ? Pace::always : Pace::sensor;
  auto parts = thermal_parts(resources.follow(link("Thermal"), first), sample);
  add_view(parts, power_parts(resources.follow(link("Power"), first), sample));
  const auto pace_of = [&](Component component) {
    return has_component(parts, component) ? Pace::inventory : Pace::sensor;
  };

  auto pace = pace_of(Component::power);
  add_view(parts, power_subsystem_parts(resources, resources.follow(link("PowerSubsystem"), pace),
                                        pace, sample));
  pace = pace_of(Component::fan);
  const auto thermal = resources.follow(link("ThermalSubsystem"), pace);
  add_view(parts, thermal_subsystem_parts(resources, thermal, pace, sample));
  auto leaks = leak_parts(resources, thermal, sample);
  if (leaks.empty()) leaks = leak_parts(resources, chassis.resource, sample);
  if (chassis.shared) {
    std::erase_if(parts, [](const core::Part& part) {
      return part.component == Component::temperature || part.component == Component::voltage;
    });
    std::ranges::move(leaks, std::back_inserter(parts));
    return parts;
  }

  Parts sensors;
  for (const auto& sensor : resources.members(link("Sensors"), pace_of(Component::temperature)))
    if (auto part = sensor_part(sensor, sample)) sensors.push_back(std::move(*part));
  add_view(parts, std::move(sensors));
  if (!has_component(parts, Component::temperature) && resources.is_complete())
    add_view(parts,
             thermal_metrics_parts(
                 resources.follow(value_at(thermal, {"ThermalMetrics"}), Pace::sensor), sample));
  std::ranges::move(leaks, std::back_inserter(parts));
  return parts;
}

}  // namespace wardom::health_bmc
