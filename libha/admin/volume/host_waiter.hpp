// Waits, during one change of the volume, for what its hosts write to their slots, and knows which
// hosts need not be waited for. Writes nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/adapters/volume/disk/hold.hpp"
#include "libha/admin/volume/outcome.hpp"
#include "libha/admin/volume/slot_motion.hpp"

namespace wardom::volume_admin {

class HostWaiter {
 public:
  struct HoldFailure {
    std::string message;
    bool superseded{false};  // the superblocks state another change, which must not be undone
  };

  // `declared_gone`: hosts that, by the operator's statement, never come back.
  HostWaiter(std::set<HostId> declared_gone, Progress progress, Cancelled cancelled);

  // Before the hold: every host writes heartbeats or is exempt. Nobody decides while the volume is
  // held, so a host that has just died must be recovered first.
  Result<void> await_heartbeats(const disk::VolumeFile& volume, bool for_planned_hold);
  // Until every host holds for this change and, for a move, has opened the new volume.
  std::optional<HoldFailure> await_holding(const disk::VolumeFile& volume, const std::string& path,
                                           const VolumeState& held);
  // Every host still holds and writes heartbeats: one that has died since is recovered first.
  Result<void> confirm_holding(const disk::VolumeFile& volume, std::uint64_t change);
  // Until the hosts hold for a change that replaces an interrupted one; at most T_F, since a host
  // may be away.
  static void await_takeover(const disk::VolumeFile& volume, std::uint64_t change);
  // After the hold: until the hosts have their leases again. Those that do not are reported.
  void await_leases(const disk::VolumeFile& volume, std::uint64_t change, Duration t_f);

  // The hosts that await_holding() did not wait for, each with the reason.
  const std::vector<std::string>& skipped() const { return skipped_; }

 private:
  bool exempt(const disk::Holder& host);

  std::set<HostId> declared_gone_;
  Progress progress_;
  Cancelled cancelled_;
  SlotMotion motion_;         // since the change began
  std::set<HostId> stopped_;  // silent since an earlier planned hold, so without a lease
  std::vector<std::string> skipped_;
};

}  // namespace wardom::volume_admin
