// What `status` says of the guests' checks. It follows from their records alone, so every host says
// the same. Pure.
#pragma once

#include <chrono>
#include <vector>

#include "libha/core/member/member.hpp"

namespace wardom::daemon {

// late_writes: the volume's L_late; zero: unknown.
// fenced_store: the one that can fence hosts, as in StoreKeys; empty: none can.
std::vector<core::Problem> need_problems(const std::vector<core::GuestView>& guests,
                                         std::chrono::milliseconds late_writes,
                                         const std::string& fenced_store = {});

}  // namespace wardom::daemon
