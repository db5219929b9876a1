#include "libha/admin/volume/maintenance_hold.hpp"

#include "libha/adapters/volume/disk/hold.hpp"
#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/admin/volume/describe.hpp"
#include "libha/config/config.hpp"

namespace wardom::volume_admin {
namespace {

VolumeState new_planned_state(std::chrono::seconds length) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const WallTime wall{std::chrono::duration_cast<std::chrono::milliseconds>(now).count()};
  const auto fresh = new_held_state("");
  return disk::to_state(disk::plan_hold(own_name(), length, wall), fresh.change, fresh.boot_id);
}

// A keeper of the first release does not publish when its feed window is suspended: its next
// heartbeat shows that the one that says it holds has ended. And no keeper lifts the earlier hold
// once it holds for this one.
Outcome<void> confirm_planned_hold(VolumeChange& change, const VolumeState& held) {
  if (auto holding = change.confirm_holding(); !holding) return holding;
  const auto now = change.read_superblocks();
  if (!now) return failed(now.error().message);
  if (now.value().state != held)
    return failed(change.path() + ": the hold has ended meanwhile: " +
                  describe_use(now.value().state) + "; run the command again");
  for (const auto& host : disk::holders(change.volume(), held.change))
    if (host.holds && !host.planned)
      change.report(
          host_label(host) +
          " runs an older wardom-keeper: the storage may go away, but that host "
          "is reset if its keeper is stopped, and it does not end the hold when the time is over");
  return success();
}

}  // namespace

Outcome<ChangeResult> hold_volume(VolumeChange& change, std::chrono::seconds length) {
  const auto& found = change.found();
  if (found.use != VolumeUse::in_use && !disk::planned_hold(found))
    return refused(change.path() + ": " + describe_use(found) +
                   "; complete or abandon that change first");
  if (auto step = change.check_hosts(/*for_planned_hold=*/true); !step) return step.error();
  const auto held = new_planned_state(length);  // after the check, which takes seconds
  if (auto step = change.begin(held); !step) return step.error();
  if (auto step = confirm_planned_hold(change, held); !step) return step.error();
  change.audit(held, "is done");
  auto result = change.result(ChangeEnd::held);
  result.hold = disk::planned_hold(held);
  return result;
}

Outcome<ChangeResult> resume_volume(VolumeChange& change) {
  const auto& found = change.found();
  if (found.use == VolumeUse::in_use) return change.abandon();
  if (!disk::planned_hold(found))
    return refused(change.path() + ": " + describe_use(found) +
                   ", not for planned work; complete that "
                   "change, or undo it with its --abandon");
  const auto& geometry = change.geometry();
  if (auto done = disk::change_superblocks(*change.volume().io(), change.path(), {geometry, found},
                                           {geometry, {}});
      !done)
    return failed(done.error().message + "; " + change.path() +
                  " may still be held: run the "
                  "same command again once it can be written");
  change.finish(found, "is resumed", change.volume(), geometry.t_f_ms);
  return change.result(ChangeEnd::resumed);
}

}  // namespace wardom::volume_admin
