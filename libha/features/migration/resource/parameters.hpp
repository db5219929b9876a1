// The migration parameters of ocf:wardom:Guest: its own, and those of ocf:heartbeat:VirtualDomain
// with the meaning that they have there. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::resource {

inline constexpr auto kMigrationParameters = std::to_array<const char*>(
    {"migration_mode", "max_pause", "post_copy", "copy_storage", "migration_transport",
     "migration_user", "migration_downtime", "migration_speed", "migration_network_suffix",
     "migrateport", "migrateuri", "remoteuri", "migrate_options"});

struct Migration {
  std::string mode{};  // "auto", "pre-copy" or "post-copy"; empty: not given
  std::optional<Duration> max_pause{};
  std::uint64_t bandwidth_mib{0};  // 0: no limit of its own
  bool copy_storage{false};
  core::MigrationOverrides overrides{};
  // Each begins with the parameter's name. What is faulty has no effect on the fields above.
  std::vector<std::string> faults{};
};

// `given`: by name, none empty. `node`: the target, as Pacemaker calls it.
Migration read_migration(const std::map<std::string, std::string>& given, const std::string& node);

}  // namespace wardom::resource
