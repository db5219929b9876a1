// The request "guest-migrate", checked and with its defaults. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "libha/api/migrations.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::daemon {

struct MigrationRequest : api::MigrateRequest {
  Duration wait{};                    // for the answer
  std::optional<Duration> timeout{};  // none: by the guest's size
  core::MigrationOverrides checked_overrides{};
};

// Error: which field is wrong, and what it takes.
Result<MigrationRequest> read_migration_request(const api::MigrateRequest& request);

// Far above what a migration of `size_mib` takes, throttled and behind `under_way` others from its
// host: one that does not converge is ended by its steering long before.
Duration automatic_timeout(const MigrationRequest& request, const core::MigrationPolicy& policy,
                           std::uint64_t size_mib, std::size_t under_way);

}  // namespace wardom::daemon
