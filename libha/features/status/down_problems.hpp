// The problems that name the guests which are down (core/member/down_guests.hpp), and say where and
// when each starts again.
#pragma once

#include <vector>

#include "libha/features/context.hpp"

namespace wardom::daemon {

// Guests with the same host and outlook share one.
std::vector<core::Problem> down_problems(const StatusContext& sight,
                                         const std::vector<core::DownGuest>& guests);
// Those for the guests that no problem of `shown` names yet. Each names all its guests.
std::vector<wire::ShownProblem> unnamed_down_guests(const StatusContext& sight,
                                                    const std::vector<wire::ShownProblem>& shown);

}  // namespace wardom::daemon
