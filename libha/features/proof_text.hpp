// What a silent host's guests wait for.
#pragma once

#include <string>

#include "libha/features/context.hpp"

namespace wardom::daemon {

// Nothing is heard of a host in this state, and no verdict stands.
bool silent(core::HostState state);
// Which proof of its death is waited for, or stands, while nothing is heard of a host.
std::string proof_text(const Sight& sight, const core::HostView& view, Instant now);
// For late writes, once its lease has expired.
Duration delay_after_lease(const Sight& sight, HostId host);

}  // namespace wardom::daemon
