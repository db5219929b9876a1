// What a push would do on this host, and what stands in its way. Changes nothing.
#pragma once

#include <vector>

#include "agents/wardomctl/push/messages.hpp"
#include "libha/config/config.hpp"

namespace wardom::push {

// What is wrong with the files and fence agents that a configuration names, on this host.
using FileCheck = std::vector<ConfigProblem> (*)(const Config&);

// config: what the request's text says.
HostPlan examine(const Request& request, const Config& config, FileCheck check_files);

}  // namespace wardom::push
