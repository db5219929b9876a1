#include "libha/admin/volume/volume_change.hpp"

#include <sys/random.h>

#include <chrono>
#include <utility>

#include "libha/adapters/volume/disk/survey.hpp"
#include "libha/admin/volume/describe.hpp"
#include "libha/admin/volume/polling.hpp"
#include "libha/base/proc/identity.hpp"
#include "libha/base/text/table.hpp"
#include "libha/config/config.hpp"
#include "libha/core/base/check.hpp"
#include "libha/core/base/timing.hpp"
#include "libha/wire/slot.hpp"

namespace wardom::volume_admin {
namespace {

struct ChangeEntry {
  std::string do_, path, uuid, to;
  std::uint64_t change{};
  std::string what;
};
BOOST_DESCRIBE_STRUCT(ChangeEntry, (), (do_, path, uuid, to, change, what))

std::uint64_t new_change_number() {
  std::uint64_t number = 0;
  while (number == 0)
    WARDOM_CHECK(::getrandom(&number, sizeof number, 0) == static_cast<ssize_t>(sizeof number));
  return number;
}

// As much of this host's name as a superblock takes.
std::string own_signature() { return own_name().substr(0, wire::kMaxHostNameBytes); }

Bits128 own_boot_id() { return parse_bits(proc::this_boot()).value_or(Bits128{}); }

}  // namespace

VolumeState new_held_state(const std::string& move_to) {
  return {VolumeUse::held, new_change_number(), move_to, own_signature(), own_boot_id()};
}

VolumeChange::VolumeChange(const ChangeLock& /*lock*/, std::string path, disk::VolumeFile volume,
                           const Assurances& assurances, AuditLog audit, Progress progress,
                           Cancelled cancelled)
    : path_(std::move(path)),
      volume_(std::move(volume)),
      other_command_ended_(assurances.other_command_ended),
      audit_(std::move(audit)),
      progress_(std::move(progress)),
      cancelled_(std::move(cancelled)),
      hosts_(assurances.gone_hosts, progress_, cancelled_),
      found_(volume_.state()) {}

disk::VolumeResult<disk::Superblocks> VolumeChange::read_superblocks() const {
  return disk::read_superblocks(*volume_.io(), path_);
}

Result<void> VolumeChange::write_state(const VolumeState& from, const VolumeState& to) const {
  return disk::change_superblocks(*volume_.io(), path_, {geometry(), from}, {geometry(), to});
}

// It is first taken over under a new number: should the earlier command live after all, no host
// holds for it any more.
Outcome<void> VolumeChange::undo_interrupted() {
  if (disk::planned_hold(found_))
    return refused(path_ + ": is held " + hold_purpose(found_) +
                   "; end that first: `wardomctl volume resume`");
  const bool same_boot = found_.by == own_signature() && found_.boot_id == own_boot_id();
  if (!same_boot && !other_command_ended_)
    return refused(path_ + ": is held " + hold_purpose(found_) + " by a command on " +
                   printable(found_.by) +
                   ", of which nothing can be seen from here, or of an "
                   "earlier boot. Go on there; or, if that command has ended for certain, here "
                   "with --other-is-gone");
  held_ = new_held_state(found_.path);
  if (auto done = write_state(found_, held_); !done) return failed(done.error().message);
  // Writes that the command had in flight when its host failed may still land.
  const auto late =
      same_boot ? Duration{} : counted_by_clock(std::chrono::milliseconds{geometry().l_late_ms});
  const auto until = disk::raw_now() + late;
  HostWaiter::await_takeover(volume_, held_.change);
  while (disk::raw_now() < until) poll_pause();
  if (auto done = write_state(held_, {}); !done) return failed(done.error().message);
  audit(held_, "is abandoned");
  erase_move_target();
  found_ = {};
  return success();
}

Outcome<void> VolumeChange::check_cells(const Geometry& to) const {
  const auto check = disk::check_volume(volume_);
  if (!check.damages.empty())
    return refused(path_ + ": " + std::to_string(check.damages.size()) +
                   " extents are damaged; see `wardomctl volume check`, and repair them first");
  if (auto fits = disk::can_copy(volume_, to); !fits) return refused(fits.error().message);
  return success();
}

Outcome<void> VolumeChange::check_hosts(bool for_planned_hold) {
  if (auto alive = hosts_.await_heartbeats(volume_, for_planned_hold); !alive)
    return refused(alive.error().message);
  return success();
}

Outcome<void> VolumeChange::begin(const VolumeState& held) {
  held_ = held;
  if (auto stored = append_audit(held_, "begins"); !stored)
    return failed("not begun, since it cannot be put on record: " + stored.error().message);
  if (cancelled_()) return failed("interrupted; nothing was changed");
  if (auto done = write_state(found_, held_); !done) {
    const auto now = read_superblocks();
    if (now && now.value().state.use != VolumeUse::in_use && now.value().state != held_)
      return failed(done.error().message + ": " + describe_use(now.value().state));
    return give_up(done.error().message);
  }
  if (const auto problem = hosts_.await_holding(volume_, path_, held_))
    return problem->superseded ? failed(problem->message) : give_up(problem->message);
  return success();
}

Outcome<void> VolumeChange::confirm_holding() {
  if (auto holding = hosts_.confirm_holding(volume_, held_.change); !holding)
    return give_up(holding.error().message);
  return success();
}

Outcome<void> VolumeChange::commit(const wire::Superblock& to) {
  if (auto holding = confirm_holding(); !holding) return holding;
  const auto done = disk::change_superblocks(*volume_.io(), path_, {geometry(), held_}, to);
  if (done) return success();
  // Some of the copies may be written; the majority counts.
  const auto now = read_superblocks();
  return failed(done.error().message + "; " + path_ + ": " +
                (now ? describe_use(now.value().state) : "cannot be read") +
                "; guests run unprotected until you have run the same command again");
}

AdminError VolumeChange::give_up(const std::string& why) {
  // The work that an earlier planned hold was made for may be under way, so the volume stays held.
  if (disk::planned_hold(found_)) {
    const auto now = read_superblocks();
    if (now && now.value().state.use == VolumeUse::in_use)
      return failed(why + "; the earlier hold has ended, and " + path_ +
                    " is NOT held: run the command again");
    return failed(why + "; " + path_ + " is still held; see `wardomctl volume show`");
  }
  if (auto done = write_state(held_, {}); !done)
    return failed(why + "; and it cannot be undone: " + done.error().message + ". " + path_ +
                  " may be HELD: its guests run unprotected. Run " +
                  (disk::planned_hold(held_) ? "`wardomctl volume resume`"
                                             : "`wardomctl volume move --abandon`") +
                  " (or the same command again) once it can be written");
  audit(held_, "is abandoned");
  erase_move_target();
  return failed(why + "; abandoned: " + path_ + " is in use as before");
}

void VolumeChange::finish(const VolumeState& state, const char* what,
                          const disk::VolumeFile& volume, std::uint32_t t_f_ms) {
  audit(state, what);
  hosts_.await_leases(volume, state.change, std::chrono::milliseconds{t_f_ms});
}

Outcome<ChangeResult> VolumeChange::abandon() {
  if (found_.use == VolumeUse::moved)
    return refused(path_ + ": was moved to " + found_.path +
                   ", and that is decided; complete it with `wardomctl volume move " + found_.path +
                   "`");
  if (found_.use == VolumeUse::incoming) return refused(path_ + ": " + describe_use(found_));
  if (found_.use == VolumeUse::held) {
    if (auto undone = undo_interrupted(); !undone) return undone.error();
    return result(ChangeEnd::abandoned);
  }
  // One copy may still state a change that never reached the majority.
  if (auto done = write_state({}, {}); !done) return failed(done.error().message);
  report(path_ + ": is in use, no change is under way");
  return result(ChangeEnd::unchanged);
}

// The new volume of an abandoned move loses its superblocks, which shows that nobody will use it.
void VolumeChange::erase_move_target() const {
  if (held_.path.empty()) return;
  const auto target = disk::VolumeFile::open(held_.path, disk::Access::read_write, {});
  if (!target || target.value().state().use != VolumeUse::incoming ||
      target.value().state().path != path_)
    return;
  const disk::Buffer zeros(wire::kBlockBytes);
  for (const auto offset : wire::kSuperblockOffsets)
    (void)target.value().io()->write(offset, zeros.bytes());
}

Result<void> VolumeChange::append_audit(const VolumeState& state, const char* what) const {
  const bool planned = disk::planned_hold(state).has_value();
  const bool is_move = !state.path.empty();
  const ChangeEntry entry{.do_ = planned   ? "volume-hold"
                                 : is_move ? "volume-move"
                                           : "volume-profile",
                          .path = path_,
                          .uuid = to_uuid(geometry().volume_uuid),
                          .to = planned   ? state.by
                                : is_move ? state.path
                                          : audit_profile_,
                          .change = state.change,
                          .what = what};
  return audit_.append(mapping::write_object(entry));
}

void VolumeChange::audit(const VolumeState& state, const char* what) const {
  if (auto stored = append_audit(state, what); !stored)
    progress_(Notice::audit_failed, stored.error().message);
}

}  // namespace wardom::volume_admin
