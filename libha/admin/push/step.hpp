// One host's part of a push. It runs on that host, so a restart that has begun is completed or
// undone even if the connection or the pushing process ends.
#pragma once

#include <functional>
#include <string>

#include "libha/admin/push/examination.hpp"
#include "libha/admin/push/messages.hpp"

namespace wardom::push {

// Calls `change`, and puts it on the audit trail.
using Recorder = void (*)(const std::string& host, const std::string& detail,
                          const std::function<Result<void>()>& change);

Reply run_step(const Request& request, Recorder record);

}  // namespace wardom::push
