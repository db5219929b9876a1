#include "ocf/guest_migration.hpp"

#include <map>
#include <string>
#include <utility>

#include "ocf/agent.hpp"

namespace wardom::ocf {

resource::Migration migration_to(const std::string& node) {
  std::map<std::string, std::string> given;
  for (const char* name : resource::kMigrationParameters)
    if (auto value = parameter(name)) given[name] = std::move(*value);
  return resource::read_migration(given, node);
}

int validate_migration() {
  std::string all;
  for (const auto& fault : migration_to("node").faults)
    all.append(all.empty() ? "" : "; ").append(fault);
  return all.empty() ? static_cast<int>(success) : fail(configured, all);
}

}  // namespace wardom::ocf
