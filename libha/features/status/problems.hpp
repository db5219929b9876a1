// The problems and notes of `status`, with hosts' names in them.
#pragma once

#include <string>
#include <vector>

#include "libha/features/status/views.hpp"

namespace wardom::daemon {

// What this host finds by itself.
std::vector<wire::ShownProblem> own_problems(const StatusContext& sight);
// With what the other hosts report: each problem once, and in the same order on every host.
std::vector<wire::ShownProblem> domain_problems(const StatusContext& sight);

// Of the problems, or of the notes; of all, or of those about one host or guest.
std::vector<api::Problem> problem_list(const std::vector<wire::ShownProblem>& all, bool notes,
                                       const std::string& about = {});

}  // namespace wardom::daemon
