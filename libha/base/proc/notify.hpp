// Words to the supervisor of this process: systemd, or any that speaks its protocol (sd_notify(3)).
#pragma once

#include <string>

#include "libha/core/base/result.hpp"

namespace wardom::proc {

// Somebody would take them ($NOTIFY_SOCKET is set).
bool has_supervisor();
// Assignments, one per line, with a copy of the descriptor unless that is -1. Returns when they
// were sent; the supervisor takes them in its own time.
Result<void> notify(std::string words, int fd = -1);

}  // namespace wardom::proc
