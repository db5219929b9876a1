// The supplies, fans and sensors of a Redfish chassis, and which chassis are a system's.
#pragma once

#include <string>
#include <vector>

#include "libha/features/health/bmc/redfish_parts.hpp"
#include "libha/features/health/bmc/redfish_resources.hpp"

namespace wardom::health_bmc {

struct OwnChassis {
  Json resource;
  bool main{false};    // the system links to it
  bool shared{false};  // with other systems
};

std::vector<OwnChassis> chassis_of_system(Resources& resources, const std::string& system_path,
                                          const Json& system);

// Of a shared chassis only supplies and fans: its other sensors may be another system's.
// `owner`: a LeakDetection, or what links to one or to LeakDetectors.
Parts leak_parts(Resources& resources, const Json& owner, core::Sample& sample);
Parts chassis_parts(Resources& resources, const OwnChassis& chassis, core::Sample& sample);
Parts power_subsystem_parts(Resources& resources, const Json& subsystem, Pace pace,
                            core::Sample& sample);
Parts thermal_subsystem_parts(Resources& resources, const Json& subsystem, Pace pace,
                              core::Sample& sample);

}  // namespace wardom::health_bmc
