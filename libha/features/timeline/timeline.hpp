// `wardomctl timeline` as JSON: a recovery step by step, and the list of all.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>

#include "libha/core/base/result.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

// id: nullopt for the last recovery.
Result<boost::json::value> timeline(const Sight& sight, const std::optional<std::string>& id);
// Oldest first.
boost::json::value timeline_list(const Sight& sight);

}  // namespace wardom::daemon
