// One round through a Redfish service's resources, live or captured, into a sample.
#pragma once

#include <string>

#include "libha/core/health/sample.hpp"
#include "libha/features/health/bmc/redfish_chassis.hpp"
#include "libha/features/health/bmc/redfish_log.hpp"
#include "libha/features/health/bmc/redfish_parts.hpp"
#include "libha/features/health/bmc/redfish_resources.hpp"

namespace wardom::health_bmc {

class RedfishWalk {
 public:
  // Between the resources' begin() and end().
  RedfishWalk(Resources& resources, RedfishLogs& logs, core::Sample& sample)
      : resources_(resources), logs_(logs), sample_(sample) {}

  // A system and all that belongs to it. `summary`: the health of the system and its chassis in the
  // round before. When that changes, the inventory is read again for the cause.
  void read_system(const std::string& path, std::string& summary);
  // A resource of any kind and what it links to, or each member of a collection.
  void read_resource(const std::string& path);
  void finish();

 private:
  void read_member(const std::string& path, const Json& resource);
  void read_cards(const OwnChassis& chassis);
  void read_memory(const Json& memory);
  void read_storage(const Json& storage);
  void read_simple_storage(const Json& controller);
  void read_managers(const Json& system);
  void add(Parts parts);

  Resources& resources_;
  RedfishLogs& logs_;
  core::Sample& sample_;
  Parts rollups_;  // the innermost first
};

}  // namespace wardom::health_bmc
