// What `status` says of a host's state, with the power reading of whichever host polls its BMC.
#pragma once

#include <optional>
#include <vector>

#include "libha/features/status/views.hpp"

namespace wardom::daemon {

core::Power power_of(const Sight& sight, const core::HostView& host);
// The case that says what to do about a dead host. `runs`: it is heard all the same.
core::ProblemId dead_host_problem(Proof proof, core::Power power, bool runs);
// The core's problem about a host's state, completed; nullopt: link_problems.hpp names it.
std::optional<core::Problem> host_problem(const Sight& sight, const core::HostView& host,
                                          core::Problem judged);
// This host hears nobody, while corosync reaches the daemons of others. They may hear it, and so
// have no problem of their own to show.
std::optional<core::Problem> blocked_beats_problem(const Sight& sight,
                                                   const std::vector<core::HostView>& hosts);

}  // namespace wardom::daemon
