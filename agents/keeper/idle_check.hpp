// Finds out whether this host needs its lease (decision 0039). It does not if it has listed and
// written nothing for L_late, its table has no claim, it does not own the domain lock, and no
// Pacemaker runs on it. Runs on the loop's thread and never waits; doubt means that it needs it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libha/adapters/volume/disk/lane.hpp"
#include "libha/adapters/volume/disk/volume_file.hpp"
#include "libha/wire/keeper_protocol.hpp"

namespace wardom::keeper {

// The host's table shows no active guest of any incarnation, and its ballot no lock of `self`.
bool owns_nothing(const wire::CellView& table, const wire::CellView& ballot, const Owner& self);
// Also true where the processes cannot be listed. `proc` stands for /proc.
bool pacemaker_runs(const std::string& proc = "/proc");

class IdleCheck {
 public:
  explicit IdleCheck(disk::Completions& completions) : completions_(completions) {}

  // The host has, or is about to have, something that needs the lease.
  void busy(Instant now);
  // A heartbeat was acknowledged, and the keeper knows of no such thing.
  void quiet(const disk::VolumeFile& volume, DomainId domain, const Owner& self, Instant now);
  bool idle() const { return cells_empty_ && !pacemaker_; }

 private:
  void look(const disk::VolumeFile& volume, DomainId domain, const Owner& self);

  disk::Completions& completions_;
  disk::Lane lane_{"idle-check", 1, 1};
  std::optional<Instant> last_heartbeat_;
  Instant quiet_since_;
  Instant next_look_;
  std::uint64_t generation_{0};  // a look that began in an earlier one is void
  bool looking_{false};
  bool cells_empty_{false};
  bool pacemaker_{false};
};

}  // namespace wardom::keeper
