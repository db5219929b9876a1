// The settings of a guest that do nothing while Pacemaker manages it.
#pragma once

#include <string>
#include <vector>

#include "libha/features/context.hpp"

namespace wardom::daemon {

// Their keys, of those that are not at their default.
std::vector<std::string> ignored_by_pacemaker(const Sight& sight, const GuestWishes& policy);
// A note for each such guest of this host.
void add_ignored_settings(const Sight& sight, std::vector<core::Problem>& list);

}  // namespace wardom::daemon
