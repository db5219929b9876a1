#include "ocf/guest_migration.hpp"

#include <cstdio>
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

void warn_of_faults(const resource::Migration& migration) {
  for (const auto& fault : migration.faults) std::fprintf(stderr, "ignored: %s\n", fault.c_str());
}

}  // namespace wardom::ocf
