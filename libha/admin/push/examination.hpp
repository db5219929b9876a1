// What a push would do on this host, and what stands in its way. Changes nothing.
#pragma once

#include <vector>

#include "libha/admin/push/messages.hpp"
#include "libha/config/config.hpp"

namespace wardom::push {

// config: what the request's text says.
HostPlan examine(const Request& request, const Config& config);

}  // namespace wardom::push
