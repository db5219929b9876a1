// Keeps runs of `config push` and `setup` apart. A run takes the lock on its own host before it
// looks at the locks of all hosts, so of two at once at least one sees the other. A lock ends with
// its process.
#pragma once

#include <cstdint>
#include <string>

#include "libha/base/proc/descriptor.hpp"
#include "libha/core/base/result.hpp"

namespace wardom {

enum class RolloutLock : std::uint8_t {
  run,   // a push or a setup was typed on this host
  step,  // changes this host, and may outlive its run
};

// Held while the descriptor is open. command ("push", "setup") and by ("root on n1") are for the
// message that others get.
Result<proc::Descriptor> take_rollout_lock(RolloutLock lock, const std::string& command,
                                           const std::string& by);
// Whether it is a push that holds it, or held it last.
bool is_lock_of_push(RolloutLock lock);
// Error: another process holds it.
Result<void> check_rollout_lock_free(RolloutLock lock);

}  // namespace wardom
