// wardom-health as a service: its one instance, its signals, and its words to systemd.
#pragma once

#include "agents/health/options.hpp"

namespace wardom::collector {

// Until SIGTERM or SIGINT. Returns the exit code. Threads may be left that hang.
int run_service(const Options& options);

}  // namespace wardom::collector
