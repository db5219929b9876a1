// An entry in systemd's journal, with a field for each of its parts.
#pragma once

#include <string>

#include "libha/features/audit/trail/entry.hpp"

namespace wardom::audit {

// Does nothing where there is no journal, and blocks while that hangs.
void send_to_journal(const Entry& entry, const std::string& host);

}  // namespace wardom::audit
