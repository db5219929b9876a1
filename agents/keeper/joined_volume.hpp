// The state volume as this host has joined it. It exists only while the slot is this keeper's.
#pragma once

#include <map>

#include "agents/keeper/join.hpp"
#include "libha/adapters/volume/disk/cell_store.hpp"
#include "libha/adapters/volume/disk/lane.hpp"

namespace wardom::keeper {

// Heartbeats that fail for so long, with nothing in flight: open the volume anew (a FUSE or NFS
// mount that went away and came back leaves dead descriptors behind). With a short T_F after a
// quarter of it, well before guests are killed.
inline constexpr Duration kReopenAfter = std::chrono::seconds{5};

struct JoinedVolume {
  // before: nothing that an earlier keeper had in flight then can land L_late later.
  // used: the sequences that this process has used before it opened the volume anew.
  JoinedVolume(const Joined& joined, const Options& options, const Identity& identity,
               disk::Completions& completions, Instant before,
               const std::map<Cell, Sequence>& used);

  [[nodiscard]] const Geometry& geometry() const { return store.volume().geometry(); }

  disk::InFlightList in_flight;
  disk::CellStore store;
  Incarnation incarnation;
  bool fresh;             // the incarnation was drawn for this join
  bool follows_own_boot;  // Slot
  bool resets;            // Slot
  bool stays_up;          // watchdog.stay_up counts for this incarnation
  Level level;            // of the slot's payload; never falls
  Duration timeout;       // T_F/4: for one I/O, and between two read-backs
  Sequence found;         // newest in the slot at the join; ours are all above it
};

}  // namespace wardom::keeper
