// A guest's own migration settings in requests and in `guest show`.
#pragma once

#include <boost/json/object.hpp>

#include "libha/core/base/level.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::daemon {

// Applies the request's max_pause (a time or "default") and post_copy ("on", "off" or "default").
// `level`: the domain's.
Result<void> change_migration(const boost::json::object& request, Level level,
                              MigrationSettings& settings);

// Adds max_pause_ms and post_copy; null where wardom.toml decides.
void show_migration(const MigrationSettings& settings, boost::json::object& shown);

}  // namespace wardom::daemon
