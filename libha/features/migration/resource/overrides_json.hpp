// A resource's migration parameters in the request "guest-migrate". Pure.
#pragma once

#include <boost/json/object.hpp>

#include "libha/core/base/result.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/features/migration/resource/parameters.hpp"

namespace wardom::resource {

// Only what was given.
void put_migration(const Migration& migration, boost::json::object& request);

// The request's field "overrides". Error: which of its fields is wrong.
Result<core::MigrationOverrides> read_overrides(const boost::json::object& request);

}  // namespace wardom::resource
