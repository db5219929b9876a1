// What a change of wardom.toml means for a running host: which of its units must restart, and what
// a restart of one host after the other cannot change safely. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "libha/admin/push/messages.hpp"
#include "libha/config/config.hpp"

namespace wardom::push {

// Each once, and without content.
std::vector<NamedFile> named_files(const Config& config);

// `self` is the host's entry in `after`.
bool keeper_is_affected(const Config& before, const Config& after, const HostConfig& self);

// For a host whose keeper runs with `before`. has_watchdog: the old device exists there.
void judge_keeper_change(const Config& before, const Config& after, bool has_watchdog,
                         HostPlan& plan);
// For a host whose wardomd runs with `before`. down: the hosts that it knows not to be running.
void judge_member_change(const Config& before, const Config& after, const HostConfig& self,
                         const std::set<HostId>& down, HostPlan& plan);

}  // namespace wardom::push
