// A resource's migration parameters, one a line: wardomd takes whatever the agent makes of them.
#include <cstddef>
#include <cstdint>
#include <map>
#include <sstream>
#include <string>

#include "libha/core/base/check.hpp"
#include "libha/features/migration/resource/overrides_json.hpp"
#include "libha/features/migration/resource/parameters.hpp"
#include "targets.hpp"

using namespace wardom::resource;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::istringstream lines(std::string(reinterpret_cast<const char*>(data), size));
  std::map<std::string, std::string> given;
  for (const char* name : kMigrationParameters)
    if (std::string line; std::getline(lines, line) && !line.empty()) given[name] = line;
  const auto migration = read_migration(given, "n2.example.org");
  wardom::api::MigrateRequest request;
  put_migration(migration, request);
  const auto overrides = read_overrides(request);
  WARDOM_CHECK(overrides && overrides.value() == migration.overrides);
  return 0;
}
