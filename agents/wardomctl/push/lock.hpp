// Keeps pushes apart. A push takes a lock on its own host before it looks at the locks of all
// hosts, so of two at once at least one sees the other. A lock ends with its process.
#pragma once

#include <cstdint>
#include <string>

#include "libha/core/base/result.hpp"
#include "libha/proc/descriptor.hpp"

namespace wardom::push {

enum class Lock : std::uint8_t {
  push,  // runs on this host
  step,  // changes this host, and may outlive its push
};

// Held while the descriptor is open. by: who pushes, for the message that others get.
Result<proc::Descriptor> take_lock(Lock lock, const std::string& by);
// Error: another process holds it.
Result<void> check_free(Lock lock);

}  // namespace wardom::push
