// All sources of this host, each with its interval and its timeout.
#pragma once

#include <stop_token>
#include <vector>

#include "agents/health/options.hpp"
#include "agents/health/source_lane.hpp"

namespace wardom::collector {

// Reads nothing yet. Once in a process, before other threads use libcurl. `stop` ends a reading of
// the BMC early.
std::vector<TimedSource> make_sources(const Options& options, std::stop_token stop);

}  // namespace wardom::collector
