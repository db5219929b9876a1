// The problems and notes of `status`, with hosts' names in them.
#pragma once

#include <vector>

#include "libha/api/views.hpp"

namespace wardom::daemon {

// What this host finds by itself.
std::vector<core::Problem> own_problems(const Sight& sight);
// With what the other hosts report: each problem once, and in the same order on every host.
std::vector<core::Problem> domain_problems(const Sight& sight);

}  // namespace wardom::daemon
