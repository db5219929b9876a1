// `wardom-health --once`: one reading of every source, for an administrator.
#pragma once

#include "agents/health/options.hpp"

namespace wardom::collector {

// Prints parts and findings, and returns the exit code. It changes nothing in the state directory,
// and tells wardomd nothing. Threads may be left that hang.
int run_once(const Options& options, bool json);

}  // namespace wardom::collector
