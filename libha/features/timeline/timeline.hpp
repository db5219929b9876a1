// `wardomctl timeline`: a recovery step by step, and the list of all.
#pragma once

#include <vector>

#include "libha/api/timeline.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

Result<api::Timeline> timeline(const Sight& sight, const api::TimelineRequest& request);
std::vector<api::ListedRecovery> timeline_list(const Sight& sight);

}  // namespace wardom::daemon
