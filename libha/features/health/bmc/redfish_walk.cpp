#include "libha/features/health/bmc/redfish_walk.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "libha/adapters/power/redfish/documents.hpp"
#include "libha/features/health/bmc/parts.hpp"

namespace wardom::health_bmc {
namespace {

using core::Component;
using core::Condition;
using redfish::string_of;
using redfish::value_at;

std::string name_by_id(const char* kind, const Json& resource) {
  return clean_text(kind + (' ' + std::string(string_of(value_at(resource, {"Id"})))));
}

bool is_redundant_volume(const Json& volume) {
  const auto raid = string_of(value_at(volume, {"RAIDType"}));
  if (!raid.empty()) return raid != "None" && raid != "RAID0" && raid != "RAID00";
  return mentions(string_of(value_at(volume, {"VolumeType"})), {"mirror", "parity"});
}

// How many drives a redundant volume can lose, whichever they are.
std::ptrdiff_t tolerated_losses(const Json& volume) {
  return mentions(string_of(value_at(volume, {"RAIDType"})), {"raid6", "triple"}) ? 2 : 1;
}

// Vendors call a volume Critical both when it has lost its redundancy and when it has failed.
void mark_mirrored(const Json& volume, core::Part& own, const std::vector<core::Part*>& drives) {
  const auto state = string_of(value_at(volume, {"Status", "State"}));
  if (!is_redundant_volume(volume) || mentions(state, {"offline", "disabled"})) return;
  const auto is_lost = [](const core::Part* drive) {
    return drive->condition == Condition::failed || drive->condition == Condition::absent;
  };
  const auto lost = std::ranges::count_if(drives, is_lost);
  const auto tolerated = tolerated_losses(volume);
  const bool critical = own.condition == Condition::failed;
  const bool degraded = mentions(state, {"degraded"});
  if (critical && !degraded && (lost == 0 || lost > tolerated)) return;
  own.need = core::Need::redundant;
  // While the volume is degraded, no other drive may fail.
  for (auto* drive : drives)
    if (is_lost(drive) || (lost > 0 && lost < tolerated) ||
        (lost == 0 && (!is_faulty(own) || (!critical && !degraded && is_faulty(*drive)))))
      drive->need = core::Need::redundant;
}

// A volume or a controller is as ill as its drives, and some call a prediction Critical.
bool accounts_for(const core::Part& drive, const core::Part& above) {
  return gravity(drive.condition) >=
         std::min(gravity(above.condition), gravity(Condition::predicts_failure));
}

// Vendors grade a component and its roll-up differently, so any fault is taken for the cause. Some
// BMCs give the system's health as their own.
bool explains(const core::Part& part, const core::Part& rollup) {
  return is_faulty(part) &&
         (rollup.component == Component::host || rollup.component == Component::bmc ||
          rollup.component == part.component);
}

}  // namespace

void RedfishWalk::add(Parts parts) { std::ranges::move(parts, std::back_inserter(sample_.parts)); }

void RedfishWalk::read_system(const std::string& path, std::string& summary) {
  const auto system = resources_.get(path, Pace::always);
  if (system.is_null()) return;
  const auto all_chassis = chassis_of_system(resources_, path, system);
  Parts outer;
  for (const auto& chassis : all_chassis)
    if (!chassis.shared)
      outer.push_back(rollup_part(Component::host, name_by_id("Chassis", chassis.resource),
                                  chassis.resource, sample_));
  outer.push_back(rollup_part(Component::host, "System", system, sample_));
  const Parts inner{
      rollup_part(Component::cpu, "Processors", value_at(system, {"ProcessorSummary"}), sample_),
      rollup_part(Component::memory, "Memory", value_at(system, {"MemorySummary"}), sample_)};
  outer.insert(outer.begin(), inner.begin(), inner.end());
  std::string now;
  for (const auto& rollup : outer)
    if (is_faulty(rollup)) now += rollup.name + rollup.says;
  if (std::exchange(summary, now) != now) resources_.expire();

  for (const auto& chassis : all_chassis) add(chassis_parts(resources_, chassis, sample_));
  const auto members = [&](const char* key) {
    return resources_.members(value_at(system, {key}), Pace::inventory);
  };
  for (const auto& storage : members("Storage")) read_storage(storage);
  if (!std::ranges::contains(sample_.parts, Component::disk, &core::Part::component) &&
      resources_.is_complete())
    for (const auto& controller : members("SimpleStorage")) read_simple_storage(controller);
  for (const auto& processor : members("Processors")) add({processor_part(processor, sample_)});
  for (const auto& memory : members("Memory")) read_memory(memory);
  for (const auto& chassis : all_chassis) read_cards(chassis);
  logs_.read_all(resources_, system, sample_);
  rollups_.insert(rollups_.end(), outer.begin(), outer.end());
  read_managers(system);
}

void RedfishWalk::read_cards(const OwnChassis& chassis) {
  if (chassis.shared) return;
  const auto members = [&](const char* key) {
    return resources_.members(value_at(chassis.resource, {key}), Pace::inventory);
  };
  for (const auto& adapter : members("NetworkAdapters"))
    add({status_part(Component::network, adapter, sample_)});
  for (const auto& device : members("PCIeDevices"))
    if (auto part = status_part(Component::pcie, device, sample_); is_faulty(part)) {
      // A drive or an adapter is also a PCIe device, and has its own part.
      make_minor(part);
      add({std::move(part)});
    }
}

void RedfishWalk::read_memory(const Json& memory) {
  const bool absent =
      status_part(Component::memory, memory, sample_).condition == Condition::absent;
  const auto metrics =
      absent ? Json() : resources_.follow(value_at(memory, {"Metrics"}), Pace::inventory);
  add({memory_part(memory, metrics, sample_)});
}

void RedfishWalk::read_storage(const Json& storage) {
  Parts parts;
  std::map<std::string, std::size_t> drives;  // path -> index in parts
  for (const auto& drive : resources_.follow_all(value_at(storage, {"Drives"}), Pace::inventory)) {
    drives[resources_.path_of(drive)] = parts.size();
    parts.push_back(drive_part(drive, sample_));
  }
  for (const auto& volume : resources_.members(value_at(storage, {"Volumes"}), Pace::inventory)) {
    auto part = status_part(Component::disk, volume, sample_);
    std::vector<core::Part*> members;
    for (const Json* link : entries_of(value_at(volume, {"Links", "Drives"})))
      if (const auto index = drives.find(resources_.path_of(*link)); index != drives.end())
        members.push_back(&parts[index->second]);
    mark_mirrored(volume, part, members);
    if (is_faulty(part) &&
        std::ranges::none_of(members, [&](auto* drive) { return accounts_for(*drive, part); }))
      parts.push_back(std::move(part));
  }
  const auto need =
      entries_of(value_at(storage, {"Drives"})).empty() ? core::Need::none : core::Need::unknown;
  auto controllers = resources_.members(value_at(storage, {"Controllers"}), Pace::inventory);
  for (const Json* controller : entries_of(value_at(storage, {"StorageControllers"})))
    controllers.push_back(*controller);
  for (const auto& controller : controllers)
    if (auto part = status_part(Component::disk, controller, sample_);
        is_faulty(part) && resources_.is_complete() &&
        std::ranges::none_of(parts, [&](const auto& other) { return accounts_for(other, part); })) {
      part.name = name_by_id("Controller", storage);
      part.need = need;
      parts.push_back(std::move(part));
    }
  if (std::ranges::none_of(parts, is_faulty)) {
    rollups_.push_back(
        rollup_part(Component::disk, name_by_id("Storage", storage), storage, sample_));
    rollups_.back().need = need;
  }
  add(std::move(parts));
}

void RedfishWalk::read_simple_storage(const Json& controller) {
  for (const Json* device : entries_of(value_at(controller, {"Devices"})))
    add({drive_part(*device, sample_)});
  rollups_.push_back(
      rollup_part(Component::disk, name_by_id("Storage", controller), controller, sample_));
}

void RedfishWalk::read_managers(const Json& system) {
  for (const auto& manager :
       resources_.follow_all(value_at(system, {"Links", "ManagedBy"}), Pace::inventory)) {
    // The log of an enclosure's manager tells of all its nodes.
    if (entries_of(value_at(manager, {"Links", "ManagerForServers"})).size() > 1 ||
        string_of(value_at(manager, {"ManagerType"})) == "EnclosureManager")
      continue;
    auto part = status_part(Component::bmc, manager, sample_);
    make_minor(part);
    if (is_faulty(part)) rollups_.push_back(std::move(part));
    logs_.read_all(resources_, manager, sample_);
  }
}

void RedfishWalk::read_resource(const std::string& path) {
  const auto resource = resources_.get(path, Pace::always);
  const auto type = type_of(resource);
  if (type == "LogEntryCollection") return logs_.read(resources_, path, sample_);
  if (!type.ends_with("Collection")) return read_member(path, resource);
  const Json link = boost::json::object{{"@odata.id", path}};
  for (const auto& member : resources_.members(link, Pace::inventory))
    read_member(resources_.path_of(member), member);
}

void RedfishWalk::read_member(const std::string& path, const Json& resource) {
  const auto type = type_of(resource);
  const auto has = [&](const char* key) { return value_at(resource, {key}).is_array(); };
  if (type == "ComputerSystem") {
    std::string summary;
    read_system(path, summary);
  } else if (type == "Chassis") {
    const OwnChassis chassis{resource, true, false};
    add(chassis_parts(resources_, chassis, sample_));
    read_cards(chassis);
    for (const auto& drive :
         resources_.follow_all(value_at(resource, {"Links", "Drives"}), Pace::inventory))
      add({drive_part(drive, sample_)});
    rollups_.push_back(
        rollup_part(Component::host, name_by_id("Chassis", resource), resource, sample_));
  } else if (type == "ThermalSubsystem") {
    add(thermal_subsystem_parts(resources_, resource, Pace::sensor, sample_));
    add(leak_parts(resources_, resource, sample_));
  } else if (type == "LeakDetection") {
    add(leak_parts(resources_, resource, sample_));
  } else if (type == "PowerSubsystem") {
    add(power_subsystem_parts(resources_, resource, Pace::sensor, sample_));
  } else if (type == "Storage") {
    read_storage(resource);
  } else if (type == "SimpleStorage") {
    read_simple_storage(resource);
  } else if (type == "Memory") {
    read_memory(resource);
  } else if (type == "LogService") {
    logs_.read(resources_, resources_.path_of(value_at(resource, {"Entries"})), sample_);
  } else if (has("Temperatures") || has("Fans")) {
    add(thermal_parts(resource, sample_));
  } else if (has("PowerSupplies") || has("Voltages")) {
    add(power_parts(resource, sample_));
  } else if (auto part = single_part(resource, sample_)) {
    add({std::move(*part)});
  }
}

void RedfishWalk::finish() {
  for (auto& rollup : rollups_) {
    const bool explained = std::ranges::any_of(
        sample_.parts, [&](const core::Part& part) { return explains(part, rollup); });
    // Until the inventory is read, a component may yet take the blame.
    if (is_faulty(rollup) && (explained || !resources_.is_complete())) {
      rollup.condition = Condition::unknown;
      rollup.says.clear();
    }
    if (is_faulty(rollup) || rollup.component == Component::host)
      sample_.parts.push_back(std::move(rollup));
  }
  finish_sample(sample_);
}

}  // namespace wardom::health_bmc
