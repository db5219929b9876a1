#include "agents/keeper/hold_watch.hpp"

#include <utility>

#include "agents/keeper/orphaned_change.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/core/model/no_lease.hpp"
#include "libha/wire/slot.hpp"

namespace wardom::keeper {

using disk::raw_now;

HoldWatch::HoldWatch(Options& options, const Bits128& boot_id, const Parts& parts,
                     std::function<void()> beat_now)
    : options_(options),
      lease_(parts.lease),
      daemon_(parts.daemon),
      surveys_(parts.surveys),
      reads_(parts.reads),
      completions_(parts.completions),
      beat_now_(std::move(beat_now)),
      expiry_(options.run_dir, boot_id, parts.completions) {}

void HoldWatch::open(const JoinedVolume& volume, const VolumeState& state) {
  volume_ = &volume;
  seen_ = {state};
}

// A change writes all copies before it looks whether this host holds, and this host looks at them
// after its first heartbeat: one of the two is seen.
void HoldWatch::heed(const disk::VolumeNow& now, bool after_first_beat) {
  const wire::Superblock known{volume_->geometry(), seen_.state};
  if (now.said != known) return read_superblocks(after_first_beat);
  if (after_first_beat && !held()) seen_.may_serve = true;
  if (held()) try_new_volume();
}

// What stands in the slot has been written, whether or not that was acknowledged.
void HoldWatch::heed_own(const wire::Extent& extent) {
  if (!held() || extent.head.incarnation != volume_->incarnation) return;
  const auto slot = wire::decode_slot(extent.payload, extent.head.level);
  if (slot && slot.value().held != 0) acknowledged(slot.value().held, raw_now());
}

// One copy says something new, or nothing: what do all of them say?
void HoldWatch::read_superblocks(bool after_first_beat) {
  if (seen_.asking || seen_.reopen) return;
  auto work = [this, after_first_beat, io = volume_->store.volume().io(),
               name = options_.volume_path] {
    auto found = disk::read_superblocks(*io, name);
    completions_.post([this, after_first_beat, found = std::move(found)] {
      if (volume_ == nullptr) return;
      seen_.asking = false;
      if (!found) return lost(found.error());
      seen_.lost_since.reset();
      take_superblocks(found.value(), after_first_beat);
    });
  };
  seen_.asking = reads_.submit(std::move(work));
}

// While it is held it may have been moved, and the old place be used for something else: whoever
// looks for it there has to look at the new one (join.cpp).
void HoldWatch::lost(const disk::VolumeError& error) {
  if (seen_.state.use != VolumeUse::held || seen_.state.path.empty()) return;
  const auto now = raw_now();
  if (!seen_.lost_since) seen_.lost_since = now;
  if (now - *seen_.lost_since < kReopenAfter || seen_.reopen) return;
  log(Severity::warning, error.message + ", while it is held");
  seen_.reopen = true;
}

void HoldWatch::take_superblocks(const disk::Superblocks& found, bool after_first_beat) {
  if (found.geometry.volume_uuid != volume_->geometry().volume_uuid || seen_.reopen) return;
  if (found.state.use == VolumeUse::moved) return take_moved(found.state);
  if (found.geometry != volume_->geometry()) {
    log(Severity::notice, options_.volume_path + ": has other lease times now");
    seen_.reopen = true;
    return daemon_.drop("the volume is being opened anew");
  }
  if (found.state != seen_.state) take(found.state);
  if (after_first_beat && !held()) seen_.may_serve = true;
  if (held()) try_new_volume();
}

// Who has not served a daemon here has written nothing but its slot, and goes to the new volume as
// it came to this one. Whoever has, and does not hold for that change, was not waited for: it has
// no part where the others are, and here nobody looks at it. Its window ends. Once its incarnation
// is released, it goes there too: it holds nothing, and begins anew.
void HoldWatch::take_moved(const VolumeState& moved) {
  surveys_.end_all();
  const bool held_for_it = held() && seen_.state.change == moved.change;
  if (held_for_it || !seen_.may_serve || lease_.released() == volume_->incarnation) {
    log(Severity::notice, options_.volume_path + ": was moved to " + moved.path);
    seen_.reopen = true;
    return daemon_.drop("the volume is being opened anew");
  }
  const auto why = options_.volume_path + ": was moved to " + moved.path +
                   ", and this host was not waited for: nothing is served here, its lease ends";
  moved_trouble_.present(why, raw_now());
  lease_.read_back(false, raw_now());
  daemon_.drop(why);
  seen_.state = moved;
}

void HoldWatch::take(VolumeState state) {
  seen_.state = std::move(state);
  seen_.may_serve = seen_.reaches = false;
  options_.held_for.reset();
  if (seen_.state.use == VolumeUse::held && !seen_.state.path.empty())
    options_.held_for = {seen_.state.path, volume_->geometry().volume_uuid};
  if (held()) {
    const auto why = options_.volume_path + ": " + held_text(seen_.state);
    surveys_.end_all();
    log(Severity::notice, why);
    daemon_.drop(why);
  } else {
    log(Severity::notice, options_.volume_path + ": is in use again, as it was");
    lease_.wake(raw_now());
  }
  beat_now_();
}

// Before the volume is given up, every host has seen that it can use the new one.
void HoldWatch::try_new_volume() {
  if (seen_.trying || seen_.reaches || seen_.state.path.empty() ||
      seen_.state.use != VolumeUse::held)
    return;
  auto work = [this, state = seen_.state,
               wanted = disk::Wanted{options_.cluster, volume_->geometry().volume_uuid}] {
    const auto opened = disk::VolumeFile::open(state.path, disk::Access::read_write, wanted);
    std::string trouble;
    if (!opened)
      trouble = opened.error().message;
    else if (opened.value().state().change != state.change)
      trouble = state.path + ": is not what the volume is being moved to";
    completions_.post([this, state, trouble] {
      if (volume_ == nullptr) return;
      seen_.trying = false;
      if (seen_.state != state) return;
      seen_.reaches = trouble.empty();
      if (!seen_.reaches) return reach_trouble_.present(trouble, raw_now());
      reach_trouble_.gone(state.path + ": can be used");
      beat_now_();
    });
  };
  seen_.trying = tries_.submit(std::move(work));
}

// Nothing else of this host is on its way to the volume. Under a planned hold it may be stopped
// for long, so its daemon's epoch has to be over too: that frees the domain lock.
bool HoldWatch::holds() const {
  const std::chrono::milliseconds late{volume_->geometry().l_late_ms};
  if (!expiry_.settled(seen_.state, late, raw_now())) return false;
  if (disk::planned_hold(seen_.state) && daemon_.life().owes_an_epoch()) return false;
  return held() && !moved() && !daemon_.connected() && daemon_.writes_settled();
}

void HoldWatch::mark(Slot& slot) const {
  if (!holds()) return;
  slot.held = seen_.state.change;
  slot.reaches = seen_.reaches;
  publish_no_lease(slot, !disk::planned_hold(seen_.state) ? NoLease::unspecified
                         : lease_.runs()                  ? NoLease::hold_pending
                                                          : NoLease::hold_acknowledged);
}

void HoldWatch::acknowledged(std::uint64_t change, Instant now) {
  if (volume_ == nullptr || !held() || moved() || seen_.state.change != change) return;
  lease_.rest(now);
  expiry_.acknowledged(seen_.state, now);
}

void HoldWatch::end_hold_if_due() {
  const auto& state = seen_.state;
  const auto off =
      awaits_command(state) ? proc::read_file(wire::off_boots_path(options_.socket)) : std::nullopt;
  const bool orphaned = off && off->contains(to_hex(state.boot_id));
  expiry_.heartbeat(volume_->store.volume(), state, orphaned, raw_now());
}

}  // namespace wardom::keeper
