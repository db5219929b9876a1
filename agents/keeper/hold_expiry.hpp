// Ends a planned hold of the volume when its time is over (decision 0038), and any other hold
// L_late after its command's host was found powered off (orphaned_change.hpp).
//
// The time is counted on this host's clock from its acknowledgement of the hold, across restarts of
// the keeper. The end is a write of the superblocks, made only after heartbeats have worked for T_F
// without a gap; nothing else follows from the time. Runs on the loop's thread and never waits.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "agents/keeper/log.hpp"
#include "libha/adapters/volume/disk/lane.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/adapters/volume/disk/volume_file.hpp"

namespace wardom::keeper {

class HoldExpiry {
 public:
  HoldExpiry(const std::string& run_dir, const Bits128& boot_id, disk::Completions& completions);

  // This host's slot says, acknowledged, that it holds for `state`.
  void acknowledged(const VolumeState& state, Instant now);
  // A heartbeat was acknowledged while the superblocks said `state`. Lifts a hold that is due.
  // orphaned: it awaits a command whose host reads off now.
  void heartbeat(const disk::VolumeFile& volume, const VolumeState& state, bool orphaned,
                 Instant now);

  // The superblocks are being written.
  bool writing() const { return writing_; }
  // No write of this host can overwrite `state` any more, unless that is the hold being lifted.
  bool settled(const VolumeState& state, Duration late, Instant now) const;
  // The hold that this host acknowledged last, if it has not seen its end.
  std::optional<disk::PlannedHold> hold() const { return disk::planned_hold(held_); }

 private:
  void schedule(const VolumeState& state, Instant due);
  void lift(const disk::VolumeFile& volume);

  std::string path_;
  Bits128 boot_id_;
  disk::Completions& completions_;
  disk::Lane lane_{"lift-hold", 1, 1};
  VolumeState held_;
  Instant due_;
  std::optional<Instant> last_heartbeat_;
  Instant steady_since_;
  bool writing_{false};
  std::optional<Instant> failed_at_;  // a write that ended then may land for L_late
  LastingTrouble trouble_;
};

}  // namespace wardom::keeper
