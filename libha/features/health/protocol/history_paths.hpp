// Where a host's history is kept and asked for.
#pragma once

namespace wardom::health {

inline constexpr const char* kHistoryFile = "/var/lib/wardom/health/history.db";
// wardom-health listens here; its unit makes the folder.
inline constexpr const char* kHistorySocket = "/run/wardom-health/query.sock";

}  // namespace wardom::health
