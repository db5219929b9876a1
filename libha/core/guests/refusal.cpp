// The target's part that gives up a claim. "Refused" says that no QEMU of the guest exists here,
// none will appear, and nothing that one wrote can land any more: another host starts it on that
// word. Where a start was ever ordered, a kill settles it first (doc/decisions/0032). A start that
// is overdue is called off, without libvirt where that does not answer (doc/decisions/0035).
#include <algorithm>

#include "libha/core/guests/target.hpp"

namespace wardom::core {

void Target::refuse(GuestId guest, Work& work, const std::string& reason, Turn& turn) {
  if (!start_listed(guest) && !runs(seen(guest)))
    return settle(guest, GuestPhase::refused, reason, turn);
  begin_ending(guest, work, {reason, std::nullopt, turn.now.at}, turn);
}

// Who has asked for the start hears of it now: by the refusal's time another may have asked.
void Target::begin_ending(GuestId guest, Work& work, Ending ending, Turn& turn) {
  answer_start(guest, ending.reason, turn);
  if (work.watch)
    ending.abort_at =
        turn.now.at + (hypervisor_ok() ? libvirt_grace(evidence_.timing()) : Duration::zero());
  work.step = std::move(ending);
  end_before_refusal(guest, std::get<Ending>(work.step), turn);
}

void Target::end_before_refusal(GuestId guest, Ending& ending, Turn& turn) {
  if (ending.drain) {
    // An abort that is still under way could strike the guest's next start on this host.
    if (ending.aborting || !drained(*ending.drain, ending.writes_late, turn.now.at)) return;
    if (const auto stop = stops_.find(guest); stop != stops_.end()) stop->second.gone = true;
    return settle(guest, GuestPhase::refused, std::string(ending.reason), turn);
  }
  ending.writes_late = ending.writes_late || may_write_late(guest, turn.now.at);
  const auto* own = entry(guest);
  if (own != nullptr && !ending.aborting && turn.now.at >= ending.abort_at) {
    order(Act::abort_start, *own, turn);
    ending.aborting = turn.orders.acts.back().ticket;
    ending.writes_late = true;  // libvirt cannot tell how its disks were
  }
  if (own == nullptr || !hypervisor_ok_ || ending.killing || turn.now.at < ending.next) return;
  order(Act::kill, *own, turn);
  ending.killing = turn.orders.acts.back().ticket;
  turn.note({Severity::warning, "target", evidence_.self(), guest, own->recovery, {},
             own->name + " is given up here, after a kill: " + ending.reason});
}

void Target::on_ending_done(const ActDone& done, Turn& turn) {
  const auto now = turn.now.at;
  const auto found = works_.find(done.guest);
  auto* ending = found == works_.end() ? nullptr : std::get_if<Ending>(&found->second.step);
  if (ending == nullptr) return;
  if (ending->killing == done.ticket) {
    ending->killing.reset();
    ending->next = now + kActPause;
  } else if (ending->aborting == done.ticket) {
    ending->aborting.reset();
    ending->abort_at = now + kActPause;
    if (done.ok)
      tell_start(done.guest, Step::aborted,
                 "was stopped without libvirt: no QEMU of it is left, and none can be spawned; "
                 "waiting for writes in flight",
                 turn);
    else if (!ending->drain)
      tell_start(done.guest, Step::stuck, "cannot be called off yet: " + done.error, turn);
  } else {
    return;
  }
  if (done.ok && done.running == Running::no && !ending->drain) ending->drain = Drain{now};
}

// Once into the log and the timeline, and into the claim, where every host's `status` finds it.
void Target::tell_start(GuestId guest, Step step, const std::string& what, Turn& turn) {
  constexpr std::size_t kMaxReasonBytes = 500;
  const auto reason = what.substr(0, kMaxReasonBytes);
  const auto* own = entry(guest);
  if (own == nullptr || own->reason == reason) return;
  change_entry(guest)->reason = reason;
  turn.note({Severity::warning, "target", evidence_.self(), guest, own->recovery, step,
             own->name + " " + reason});
}

StartWatch Target::watch_of(const GuestEntry& own, Instant now) const {
  const auto earlier = start_timeouts_.find(own.guest);
  return {start_timeout(evidence_.timing()), own.memory_kib,
          earlier == start_timeouts_.end() ? 0 : earlier->second, now};
}

bool Target::call_off_overdue(GuestId guest, Work& work, Turn& turn) {
  if (!work.watch || std::holds_alternative<Ending>(work.step) ||
      turn.now.at < work.watch->deadline())
    return false;
  ++start_timeouts_[guest];
  const auto why = "did not start within " + wardom::to_text(work.watch->timeout()) +
                   (hypervisor_ok() ? "" : ", and libvirt does not answer");
  tell_start(guest, Step::timeout, why + "; the start is called off", turn);
  begin_ending(guest, work, {"it " + why, std::nullopt, turn.now.at}, turn);
  return true;
}

// The lock is on the storage, so another host would do no better: the claim is kept.
void Target::await_lock(GuestId guest, Work& work, const std::string& error, Turn& turn) {
  work.step = Locked{turn.now.at + kActPause};
  if (!work.watch->on_locked(turn.now.at)) return;
  tell_start(guest, Step::locked, image_lock_reason(error), turn);
  turn.note({Severity::notice, "target", evidence_.self(), guest, entry(guest)->recovery,
             Step::locked,
             kImageLockRemedy});
}

void Target::retry_locked(GuestId guest, Work& work, Turn& turn) {
  if (!hypervisor_ok() || turn.now.at < std::get<Locked>(work.step).next) return;
  const auto& maintenance = cell_.wanted().maintenance;
  if (machine_stops_) return refuse(guest, work, "this host shuts down", turn);
  if (maintenance && maintenance->on)
    return refuse(guest, work, "this host is in maintenance", turn);
  start(work, turn);
}

// Between two attempts: no QEMU of it exists, and none is asked for.
bool Target::awaits_lock(GuestId guest) const {
  const auto work = works_.find(guest);
  return work != works_.end() && std::holds_alternative<Locked>(work->second.step);
}

// libvirt may still be at a start whose answer was lost with the connection.
bool Target::start_goes_on(const Work& work) {
  if (work.resumed || work.assignment.cause == Cause::migrate) return false;
  return std::holds_alternative<Starting>(work.step) ||
         std::holds_alternative<Unsettled>(work.step);
}

// libvirt's answers are inputs.
Instant Target::start_deadline() const {
  auto next = Instant::never();
  for (const auto& [guest, work] : works_) {
    if (const auto* ending = std::get_if<Ending>(&work.step)) {
      if (ending->drain) {
        if (!ending->aborting) next = std::min(next, ending->drain->next);
        continue;
      }
      if (!ending->aborting) next = std::min(next, ending->abort_at);
      if (hypervisor_ok_ && !ending->killing) next = std::min(next, ending->next);
      continue;
    }
    if (work.watch) next = std::min(next, work.watch->deadline());
    if (!hypervisor_ok()) continue;
    if (const auto* locked = std::get_if<Locked>(&work.step)) next = std::min(next, locked->next);
    if (const auto* open = std::get_if<Unsettled>(&work.step); open != nullptr && !work.resumed)
      next = std::min(next, open->look_again);
  }
  return next;
}

void Target::on_hypervisor_silent(bool silent, Turn& turn) {
  if (silent == silent_) return;
  silent_ = silent;
  if (!silent) await_open_starts(turn.now.at);
  turn.note({silent ? Severity::warning : Severity::info, "libvirt", evidence_.self(), {}, {}, {},
             silent ? "libvirt does not answer: this host takes no guests meanwhile"
                    : "libvirt answers again"});
}

// A libvirtd that is back may not have come to them yet.
void Target::await_open_starts(Instant now) {
  for (auto& [guest, work] : works_)
    if (auto* open = std::get_if<Unsettled>(&work.step); open != nullptr && work.watch)
      open->look_again = now + libvirt_grace(evidence_.timing());
}

}  // namespace wardom::core
