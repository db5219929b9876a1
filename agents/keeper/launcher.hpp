// A process cannot end while one of its threads hangs in the storage, and systemd starts no
// successor before that. So the unit's main process does no I/O: it forks the keeper, passes stop
// signals on, and ends as soon as the keeper has exited, whatever that leaves in the kernel.
#pragma once

namespace wardom::keeper {

// Set by the unit.
inline constexpr const char* kForkVariable = "WARDOM_KEEPER_FORK";

// Returns only in the keeper, which is killed if its parent ends. Call it before the first thread,
// with the stop signals blocked.
void fork_keeper();

}  // namespace wardom::keeper
