// From one Redfish resource (DMTF DSP0268) to its parts. Pure; any input. `sample` takes what is
// rejected.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/health/sample.hpp"
#include "libha/features/health/bmc/redfish_resources.hpp"

namespace wardom::health_bmc {

using Parts = std::vector<core::Part>;

// The schema's name, such as "Drive".
std::string_view type_of(const Json& resource);
// Any resource with a Status.
core::Part status_part(core::Component component, const Json& resource, core::Sample& sample);
// The graver of its own health and that of all below it.
core::Part rollup_part(core::Component component, std::string name, const Json& resource,
                       core::Sample& sample);

Parts thermal_parts(const Json& thermal, core::Sample& sample);
Parts power_parts(const Json& power, core::Sample& sample);
Parts thermal_metrics_parts(const Json& metrics, core::Sample& sample);
// Only groups that are no longer redundant. They are parts of the host, since each part of the
// component `power` counts as a supply.
Parts redundancy_parts(const std::string& unnamed, const Json& groups, core::Sample& sample);

core::Part fan_part(const Json& fan, core::Sample& sample);
core::Part supply_part(const Json& supply, core::Sample& sample);
// Gives each supply its need, by how many its group needs. `parts` are those of `supplies`.
void mark_spare_supplies(std::span<core::Part> parts, std::span<const Json* const> supplies,
                         const Json& groups);
core::Part leak_part(const Json& detector, core::Sample& sample);
// nullopt: it measures something else, and has no fault.
std::optional<core::Part> sensor_part(const Json& sensor, core::Sample& sample);
core::Part processor_part(const Json& processor, core::Sample& sample);
core::Part memory_part(const Json& memory, const Json& metrics, core::Sample& sample);
core::Part drive_part(const Json& drive, core::Sample& sample);
// By its type. nullopt: it says nothing about health.
std::optional<core::Part> single_part(const Json& resource, core::Sample& sample);

}  // namespace wardom::health_bmc
