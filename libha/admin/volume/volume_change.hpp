// One change of a volume as a whole while its hosts run: hold it, wait until every host holds, then
// commit or undo. The superblocks say at any moment whether the change is done (decision 0015).
// move.hpp, lease_times.hpp and maintenance_hold.hpp compose these steps.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/adapters/volume/disk/volume_file.hpp"
#include "libha/admin/volume/audit_log.hpp"
#include "libha/admin/volume/change_lock.hpp"
#include "libha/admin/volume/host_waiter.hpp"
#include "libha/admin/volume/outcome.hpp"

namespace wardom::volume_admin {

// What the operator states, and the volume cannot show.
struct Assurances {
  std::set<HostId> gone_hosts;  // they never come back
  // The command that began an interrupted change, on another host or in an earlier boot, has ended.
  bool other_command_ended{false};
};

enum class ChangeEnd : std::uint8_t { unchanged, moved, changed, abandoned, held, resumed };
BOOST_DESCRIBE_ENUM(ChangeEnd, unchanged, moved, changed, abandoned, held, resumed)

struct ChangeResult {
  ChangeEnd end{ChangeEnd::unchanged};
  std::vector<std::string> skipped_hosts;  // not waited for, each with the reason
  std::optional<disk::PlannedHold> hold;   // with ChangeEnd::held
};

// A held state under a new change number, signed by this host and boot. `move_to`: empty unless it
// is for a move.
VolumeState new_held_state(const std::string& move_to);

class VolumeChange {
 public:
  // The lock is taken before the volume is opened, and outlives this object.
  VolumeChange(const ChangeLock& lock, std::string path, disk::VolumeFile volume,
               const Assurances& assurances, AuditLog audit, Progress progress,
               Cancelled cancelled);

  const std::string& path() const { return path_; }
  const disk::VolumeFile& volume() const { return volume_; }
  const Geometry& geometry() const { return volume_.geometry(); }
  // The state that the change starts from: as opened, or in use after undo_interrupted().
  const VolumeState& found() const { return found_; }
  disk::VolumeResult<disk::Superblocks> read_superblocks() const;
  bool cancelled() const { return cancelled_(); }
  void report(const std::string& status) const { progress_(Notice::status, status); }
  // The profile that audit entries name for a change of lease times.
  void set_audit_profile(std::string name) { audit_profile_ = std::move(name); }

  // The steps, in their order.

  // Of a volume that was found held, by a command that has certainly ended.
  Outcome<void> undo_interrupted();
  // No cell is damaged, and all fit into this geometry.
  Outcome<void> check_cells(const Geometry& to) const;
  Outcome<void> check_hosts(bool for_planned_hold);
  // Writes `held` to the superblocks and waits until every host holds. From then on the hosts write
  // nothing but their slots, also those that join later.
  Outcome<void> begin(const VolumeState& held);
  Outcome<void> confirm_holding();
  // Confirms that the hosts hold, then writes `to`.
  Outcome<void> commit(const wire::Superblock& to);
  // Undoes begin() where that is safe. The error says `why`, and in which state the volume is left.
  AdminError give_up(const std::string& why);
  // Ends the hold that `state` is of: an audit entry, then the wait for the leases on `volume`.
  void finish(const VolumeState& state, const char* what, const disk::VolumeFile& volume,
              std::uint32_t t_f_ms);
  // An audit entry whose loss is reported, and stops nothing.
  void audit(const VolumeState& state, const char* what) const;
  ChangeResult result(ChangeEnd end) const { return {end, hosts_.skipped(), std::nullopt}; }

  // In place of all steps: undoes a change that was interrupted before its commit.
  Outcome<ChangeResult> abandon();

 private:
  Result<void> write_state(const VolumeState& from, const VolumeState& to) const;
  Result<void> append_audit(const VolumeState& state, const char* what) const;
  void erase_move_target() const;

  std::string path_;
  disk::VolumeFile volume_;
  bool other_command_ended_;
  AuditLog audit_;
  Progress progress_;
  Cancelled cancelled_;
  HostWaiter hosts_;
  VolumeState found_;
  VolumeState held_;  // what this change has written, or is writing
  std::string audit_profile_;
};

}  // namespace wardom::volume_admin
