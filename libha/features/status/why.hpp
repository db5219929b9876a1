// `wardomctl why`: the evidence behind the state of a host or guest.
#pragma once

#include "libha/api/timeline.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/status/views.hpp"

namespace wardom::daemon {

Result<api::Why> why(const StatusContext& sight, const api::WhyRequest& request);

}  // namespace wardom::daemon
