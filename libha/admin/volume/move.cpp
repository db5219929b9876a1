#include "libha/admin/volume/move.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>

#include "libha/adapters/volume/disk/device_stack.hpp"
#include "libha/adapters/volume/disk/hold.hpp"
#include "libha/admin/volume/describe.hpp"
#include "libha/admin/volume/lease_times.hpp"

namespace wardom::volume_admin {
namespace {

Outcome<Geometry> target_geometry(const Geometry& from, const MoveRequest& request) {
  const auto& target = request.target;
  auto to = from;
  if (request.hosts != 0) to.hosts = request.hosts;
  if (request.domains != 0) to.domains = request.domains;
  if (to.hosts < from.hosts || to.domains < from.domains)
    return invalid(
        "the new volume cannot have room for fewer hosts or domains than the old "
        "one: " +
        std::to_string(from.hosts) + " and " + std::to_string(from.domains));
  to.l_late_ms = std::max(to.l_late_ms, network_late_ms(target));
  if (auto valid = wire::check_geometry(to); !valid) return invalid(valid.error().message);
  if (!std::filesystem::path(target).is_absolute() || target.size() > kMaxVolumePathBytes)
    return invalid(target + ": give an absolute path of at most " +
                   std::to_string(kMaxVolumePathBytes) +
                   " bytes, under which every host finds the new volume");
  return to;
}

// The target has room, and holds nothing, or what an interrupted move left, or `force` is set.
Outcome<void> check_target(const VolumeChange& change, const MoveRequest& request,
                           const Geometry& to) {
  const auto& target = request.target;
  if (const auto why = disk::why_may_split(target); !why.empty() && !request.force)
    return refused(target + " " + why + "; give " + disk::kStorageWithOneCopy);
  if (const auto room = disk::check_room(target, wire::Layout(to).size());
      request.space != disk::Space::sparse && !room)
    return failed(room.error().message);
  if (const auto there = disk::VolumeFile::open(target, disk::Access::read_only, {});
      there && there.value().geometry().volume_uuid == change.geometry().volume_uuid) {
    const auto& state = there.value().state();
    if (state.use == VolumeUse::incoming && state.path == change.path()) return success();
    return refused(target +
                   ": is this very volume, or a copy of it that no interrupted move left; "
                   "nothing was changed");
  }
  const auto inspected = disk::inspect(target);
  if (!inspected) return failed(inspected.error().message);
  const auto& contents = inspected.value();
  if (contents.empty || (request.force && !contents.moving)) return success();
  return refused(
      target + " holds " + contents.what +
      (contents.moving ? ", and a living cluster uses it" : "; to lose all of that, say --force") +
      "; nothing was changed");
}

// Before the volume is held, because it takes long.
Outcome<void> format_target(const VolumeChange& change, const VolumeState& held, const Geometry& to,
                            disk::Space space) {
  const auto& target = held.path;
  change.report("lays out " + target);
  auto incoming = held;
  incoming.use = VolumeUse::incoming;
  incoming.path = change.path();
  // The same command on another host may have gone ahead, so that the target is in use.
  const auto still_unchanged = [&]() -> Result<void> {
    const auto now = change.read_superblocks();
    if (!now) return failure(now.error().message);
    if (now.value().state == VolumeState{}) return success();
    return failure(change.path() + ": " + describe_use(now.value().state) + " by now");
  };
  if (auto done = disk::format_volume(target, to, space, incoming, still_unchanged); !done)
    return failed(done.error().message + "; nothing else was changed");
  // One device under two names would just have lost its own superblocks.
  if (const auto now = change.read_superblocks(); !now || now.value().state != VolumeState{})
    return failed(change.path() + " changed when " + target +
                  " was laid out: are both the same device?");
  return success();
}

Result<void> copy_to_target(const VolumeChange& change, const VolumeState& held) {
  const auto& target = held.path;
  const auto opened = disk::VolumeFile::open(target, disk::Access::read_write, {});
  if (!opened) return failure(opened.error().message);
  // A command on another host may have formatted the same target since.
  const auto still_ours = [&] {
    const auto there = disk::read_superblocks(*opened.value().io(), target);
    return there && there.value().state.use == VolumeUse::incoming &&
           there.value().state.change == held.change;
  };
  if (!still_ours()) return failure(target + ": another command uses it");
  change.report("copies");
  const auto go_on = [&](std::size_t, std::size_t) { return !change.cancelled(); };
  if (auto done = disk::copy_cells(change.volume(), opened.value(), go_on); !done) return done;
  if (!still_ours()) return failure(target + ": another command uses it");
  return success();
}

// After the commit, whichever command made it: takes the new volume into use.
Outcome<ChangeResult> activate_target(VolumeChange& change, const VolumeState& moved) {
  const auto opened = disk::VolumeFile::open(moved.path, disk::Access::read_write, {});
  constexpr const char* kRetry =
      "; the move is decided: run the same command again when that is mended. The "
      "guests run unprotected until then";
  if (!opened) return failed(opened.error().message + kRetry);
  const auto& target = opened.value();
  const auto& state = target.state();
  if (target.geometry().volume_uuid != change.geometry().volume_uuid)
    return failed(moved.path + ": is another volume" + kRetry);
  if (state.use == VolumeUse::incoming) {
    if (state.change != moved.change)
      return refused(moved.path + ": " + describe_use(state) + ", for another move");
    if (auto done = disk::change_superblocks(*target.io(), moved.path, {target.geometry(), state},
                                             {target.geometry(), {}});
        !done)
      return failed(done.error().message + kRetry);
    change.finish(moved, "is done", target, change.geometry().t_f_ms);
  }
  return change.result(ChangeEnd::moved);
}

}  // namespace

Outcome<ChangeResult> move_volume(VolumeChange& change, const MoveRequest& request) {
  const auto found = change.found();
  const auto& from = change.geometry();
  if (found.use == VolumeUse::moved) {
    if (found.path != request.target)
      return refused(change.path() + ": was moved to " + found.path + " already");
    return activate_target(change, found);
  }
  if (found.use == VolumeUse::incoming) return refused(change.path() + ": " + describe_use(found));
  const auto geometry = target_geometry(from, request);
  if (!geometry) return geometry.error();
  const auto& to = geometry.value();
  if (found.use == VolumeUse::held)
    if (auto step = change.undo_interrupted(); !step) return step.error();
  if (auto step = check_target(change, request, to); !step) return step.error();
  if (auto step = change.check_cells(to); !step) return step.error();
  if (auto step = change.check_hosts(/*for_planned_hold=*/false); !step) return step.error();
  if (to.l_late_ms != from.l_late_ms)
    change.report(request.target + " is on a network file system: L_late is raised from " +
                  to_text(std::chrono::milliseconds{from.l_late_ms}) + " to " +
                  to_text(std::chrono::milliseconds{to.l_late_ms}));
  const auto held = new_held_state(request.target);
  if (auto step = format_target(change, held, to, request.space); !step) return step.error();
  if (auto step = change.begin(held); !step) return step.error();
  if (auto step = copy_to_target(change, held); !step) return change.give_up(step.error().message);
  auto moved = held;
  moved.use = VolumeUse::moved;
  if (auto step = change.commit({from, moved}); !step) return step.error();
  return activate_target(change, moved);
}

}  // namespace wardom::volume_admin
