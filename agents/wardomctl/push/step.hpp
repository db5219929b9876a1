// One host's part of a push. It runs on that host, so a restart that has begun is completed or
// undone even if the connection or the pushing process ends.
#pragma once

#include "agents/wardomctl/push/examination.hpp"
#include "agents/wardomctl/push/messages.hpp"

namespace wardom::push {

Reply run_step(const Request& request, FileCheck check_files);

}  // namespace wardom::push
