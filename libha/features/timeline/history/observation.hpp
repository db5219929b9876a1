// Steps that explain a recovery or a host, and that no decision rests on. They travel and are
// stored like the steps of core/base/step.hpp. Any release shows a step whose name it does not
// know.
#pragma once

#include <cstdint>
#include <string>

#include "libha/runtime/loop.hpp"
#include "libha/wire/ring_messages.hpp"

namespace wardom::history {

enum class Observation : std::uint8_t {
  // A host about itself, outside any recovery.
  storage_lost,  // its last disk heartbeat before a gap
  storage_back,
  no_volume,  // its wardomd has lost the keeper
  kill,       // the keeper kills the protected guests
  reset,      // the watchdog is fed no more
  last_io,    // a guest still completed disk requests, although heartbeats did not
  daemon_stall,
  last_alive,  // the last time at which the previous boot is known to have run
  booted,
  health,         // its health state has changed; also told by the decider
  health_action,  // what is done about that
  migrated,       // one of its guests has gone to another host

  // Within a recovery.
  guest_down,   // libvirt reported that the guest has stopped
  guest_seen,   // the same was found later; it still ran at this time
  last_write,   // the host's last disk heartbeat, long before its last sign of life
  last_heard,   // the last beat of a host that lives on in isolation
  heard_again,  // a suspect is alive
  unwatched,    // the teller's previous wardomd ended, and this one has never heard the host
  screenshot,   // where the screen of a hung guest is kept; without a recovery if it is left so
  unprotected,  // a guest went down with its host; the text is its name alone
};

// "storage-lost": the spelling in ring messages, the archive and JSON.
const char* to_text(Observation observation);

inline bool is(const wire::StepMessage& step, Observation observation) {
  return step.step.text() == to_text(observation);
}

// A shorter gap in disk heartbeats is not recorded.
inline constexpr Duration kStorageStall = std::chrono::seconds{2};

// Whom an observation is about.
struct Subject {
  HostId host;
  GuestId guest{};
  RecoveryId recovery{};
};

// Records it on this host, and sends it to the others.
void record(runtime::Loop& loop, Observation observation, const Subject& subject, WallTime at,
            std::string text);

// Records a note if it tells of a host's health or of a migration that is done, so that `why` has
// it on every host, also after a restart.
void record_lasting(runtime::Loop& loop, const core::Note& note, WallTime at);

// Rounded to the earlier millisecond.
WallTime wall_time(Instant at, core::Now now);

}  // namespace wardom::history
