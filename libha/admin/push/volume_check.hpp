// Holds a new wardom.toml against the state volume, which is only read.
#pragma once

#include <vector>

#include "libha/admin/push/messages.hpp"
#include "libha/admin/setup/messages.hpp"
#include "libha/config/config.hpp"

namespace wardom::push {

// For a host whose wardomd runs, and whose keeper runs with `before`. Error: the refusal.
Result<void> check_volume_in_use(const Config& before, const Config& after);

// For a host without wardomd: the volume tells what the daemon would. `before` is `after` on a host
// that has no old file.
void judge_by_volume(const Config& before, const Config& after, const HostConfig& self,
                     HostPlan& plan);
// The part of it about the hosts of self's domain. Pure.
void judge_by_records(const Config& before, const Config& after, const HostConfig& self,
                      const std::vector<setup::UsedSlot>& slots, HostPlan& plan);

}  // namespace wardom::push
