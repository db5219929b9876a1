// What `status` says of the guests' checks. It follows from their records alone, so every host says
// the same. Pure.
#pragma once

#include <chrono>
#include <vector>

#include "libha/core/member/member.hpp"

namespace wardom::daemon {

// late_writes: the volume's L_late; zero: unknown.
std::vector<core::Problem> need_problems(const std::vector<core::GuestView>& guests,
                                         std::chrono::milliseconds late_writes);

}  // namespace wardom::daemon
