// A resource's migration parameters in the request "guest-migrate". Pure.
#pragma once

#include "libha/api/migrations.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/features/migration/resource/parameters.hpp"

namespace wardom::resource {

// Only what was given.
void put_migration(const Migration& migration, api::MigrateRequest& request);

// Error: which of them is wrong.
Result<core::MigrationOverrides> read_overrides(const api::MigrateRequest& request);

}  // namespace wardom::resource
