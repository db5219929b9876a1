#include "libha/core/guests/pacemaker_guests.hpp"

#include <iterator>
#include <utility>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/guests/guest_orders.hpp"
#include "libha/core/model/failures.hpp"

namespace wardom::core {
namespace {

// libvirt has to say how it ended: a saved guest would lose its memory, and one that was migrated
// by hand runs somewhere.
bool has_ended_here(const GuestSeen* seen) {
  return seen != nullptr && seen->running == Running::no &&
         (seen->stopped == Stopped::by_guest || seen->stopped == Stopped::by_admin ||
          seen->stopped == Stopped::failed);
}

}  // namespace

void PacemakerGuests::on_start(const StartGuest& start, Turn& turn) {
  const GuestId guest = start.entry.guest;
  if (table_.declared_dead())
    return reject_request(start.request, 1, "this host's incarnation was declared dead; reboot it",
                          turn);
  if (const auto* earlier = requests_.find(guest); earlier != nullptr && !earlier->start)
    return reject_request(start.request, 1,
                          start.entry.name + " is being protected; wait for the answer", turn);
  requests_.fail_start(guest, "its start was asked for once more", turn);
  if (const auto stop = stops_.find(guest); stop != stops_.end()) {
    reject_request(stop->second.asked.request, 1, "its start was asked for meanwhile", turn);
    stops_.erase(stop);
  }
  requests_.add_start(start, turn.now.at);
}

void PacemakerGuests::on_stop(const StopGuest& stop, Turn& turn) {
  requests_.fail_start(stop.guest, "its stop was asked for meanwhile", turn);
  if (const auto earlier = stops_.find(stop.guest); earlier != stops_.end())
    reject_request(earlier->second.asked.request, 1, "its stop was asked for once more", turn);
  StopRequest fresh;
  fresh.asked = stop;
  fresh.kill_at = turn.now.at + stop.shutdown;
  fresh.deadline = turn.now.at + stop.patience;
  fresh.next = turn.now.at;
  stops_[stop.guest] = std::move(fresh);
}

void PacemakerGuests::on_assign_request(const PleaseAssign& request, bool acting, Turn& turn) {
  const GuestId guest = request.guest;
  if (!request.start || request.from == table_.self() || !table_.loaded() ||
      table_.declared_dead() || !guests_.connected())
    return;
  const auto* own = table_.find_held(guest);
  const auto* seen = guests_.find(guest);
  if (own == nullptr || runs(seen)) return;
  if (own->manager == Manager::pacemaker) wanted_elsewhere_.insert(guest);
  if (!acting || own->parting || own->hand_over || starter_.contains(guest)) return;
  if (own->wanted != Wanted::stopped && own->manager != Manager::pacemaker) return;
  // If it is too early, the other host asks again.
  if (has_ended_here(seen) && late_writes_.quiet_long_enough(guest, turn.now.at))
    stopper_.stop_for_pacemaker(guest, turn.now.at, turn);
}

void PacemakerGuests::on_gone(const std::vector<GuestId>& gone) {
  for (const auto& guest : gone)
    if (const auto stop = stops_.find(guest); stop != stops_.end()) stop->second.gone = true;
}

void PacemakerGuests::on_done(const ActDone& done, Instant now) {
  const auto found = stops_.find(done.guest);
  if (found == stops_.end()) return;
  auto& stop = found->second;
  if (stop.pressing == done.ticket) {
    stop.pressing.reset();
    if (done.ok) stop.next_press = now + kPowerButtonInterval;
    stop.next = now + kActRetryPause;
  } else if (stop.killing == done.ticket) {
    stop.killing.reset();
    stop.next = now + kActRetryPause;
    stop.gone = done.ok && done.running == Running::no;
  }
}

// A call in progress may have been lost with the connection.
void PacemakerGuests::on_libvirt_disconnected() {
  for (auto& [guest, stop] : stops_) {
    stop.pressing.reset();
    stop.killing.reset();
  }
}

void PacemakerGuests::on_lease_ended(Turn& turn) {
  for (const auto& [guest, stop] : stops_) reject_for_ended_lease(stop.asked.request, turn);
  stops_.clear();
}

void PacemakerGuests::expire_stops(Turn& turn) {
  std::erase_if(stops_, [&](const auto& one) {
    const auto& [guest, stop] = one;
    if (turn.now.at < stop.deadline) return false;
    // A failed stop has this host fenced. A guest that is gone and only drains is still this host's
    // on the volume, so the stop succeeds and the start elsewhere does the waiting.
    const bool drains =
        starter_.contains(guest) ? starter_.is_draining(guest) : stopper_.is_draining(guest);
    const bool gone = drains && table_.settled();
    turn.orders.replies.push_back(
        {stop.asked.request, gone, gone ? 0 : 1, gone ? "" : why_not_stopped(guest)});
    return true;
  });
}

void PacemakerGuests::follow_volume(bool volume_ok, Turn& turn) {
  const auto now = turn.now.at;
  std::erase_if(wanted_elsewhere_, [&](GuestId guest) {
    return (table_.loaded() && table_.find_held(guest) == nullptr) ||
           (guests_.connected() && runs(guests_.find(guest)));
  });
  unrecorded_from_ =
      volume_ok ? Instant::never() : std::min(unrecorded_from_, now + volume_patience(timing_));
  if (now >= unrecorded_from_) advance_stops(false, turn);
}

// The record outlasts Pacemaker's stop, so every host knows of a guest that it then leaves down.
// Below level 4, a host of an earlier release would start the guest and leave it marked.
void PacemakerGuests::record_failures(Turn& turn) {
  const auto revisions = input_revisions(table_.board(), table_, guests_);
  if (!guests_.connected() || std::exchange(scanned_, revisions) == revisions) return;
  std::vector<GuestId> changed;
  for (const auto& own : table_.entries())
    if (own.manager == Manager::pacemaker && table_.holds(own) && !own.parting && !own.hand_over &&
        (own.failures > 0 ? goes_on(guests_.find(own.guest))
                          : table_.board().level() >= kFourthLevel &&
                                own.wanted == Wanted::running && guests_.failure_of(own.guest)))
      changed.push_back(own.guest);
  for (const GuestId guest : changed) {
    auto& own = *table_.change(guest);
    own.failures = own.failures == 0 ? 1 : 0;
    own.recovery = own.failures == 0 ? RecoveryId{} : RecoveryId{turn.random.bits()};
    own.failed_by = own.failures == 0 ? std::nullopt : guests_.failure_of(guest);
    if (own.failures == 0) continue;
    turn.note(
        {Severity::warning, "target", table_.self(), guest, own.recovery, Step::failed,
         own.name + " " + describe_failure(*guests_.failure_of(guest)) + "; Pacemaker manages it",
         WallTime{}, Event::guest_failed});
  }
}

void PacemakerGuests::tick(Turn& turn) {
  record_failures(turn);
  advance_stops(true, turn);
  for (const auto& [guest, request] : requests_.all())
    if (request.start && request.entry.manager == Manager::pacemaker)
      advance_start(guest, request, turn);
}

// A stop is done when no QEMU of the guest is left here, none will appear, and, if it `records`,
// the volume says so.
void PacemakerGuests::advance_stops(bool records, Turn& turn) {
  for (auto at = stops_.begin(); at != stops_.end();) {
    auto& [guest, stop] = *at;
    // Without the volume, Starter and Stopper go no further than the table in memory.
    const bool theirs = table_.loaded() && give_up(guest, stop, turn) && records;
    if (!theirs && !stop.gone) end_unrecorded(stop, turn);
    const bool done = !theirs && stop.gone && (!records || table_.settled());
    if (done) turn.orders.replies.push_back({stop.asked.request, true, 0, ""});
    at = done ? stops_.erase(at) : std::next(at);
  }
}

// false: this host neither holds nor claims the guest.
bool PacemakerGuests::give_up(GuestId guest, const StopRequest& stop, Turn& turn) {
  if (starter_.contains(guest)) {
    starter_.cancel(guest, "Pacemaker has it stopped", turn);
    return true;
  }
  const auto* own = table_.find_held(guest);
  if (own == nullptr) return false;
  if (!own->parting || own->wanted != Wanted::stopped)
    stopper_.stop_for_pacemaker(guest, stop.kill_at, turn);
  else
    stopper_.hurry(guest, stop.kill_at, turn.now.at);
  return true;
}

// Whether or not it is seen to run: only libvirt's answer to a kill settles that.
void PacemakerGuests::end_unrecorded(StopRequest& stop, Turn& turn) {
  const auto now = turn.now.at;
  if (!guests_.connected() || stop.killing || now < stop.due()) return;
  const auto* seen = guests_.find(stop.asked.guest);
  const bool graceful = runs(seen) && seen->running != Running::crashed &&
                        seen->running != Running::io_error && now < stop.kill_at;
  if (graceful && now < stop.next_press) {
    stop.next = std::min(stop.kill_at, now + kActRetryPause);
    return;
  }
  (graceful ? stop.pressing : stop.killing) =
      order_act(graceful ? Act::shutdown : Act::kill, stop.asked.guest, stop.asked.name, turn)
          .ticket;
}

// A held guest that runs becomes Pacemaker's. One that is off is yielded first, so that its start
// is like any other, with all claims read.
void PacemakerGuests::advance_start(GuestId guest, const ClaimRequest& request, Turn& turn) {
  const auto* own = table_.find_held(guest);
  if (own == nullptr || own->parting || starter_.contains(guest) || !guests_.connected()) return;
  const auto* seen = guests_.find(guest);
  const bool crashed = seen != nullptr && seen->running == Running::crashed;
  if (runs(seen) && !crashed) {
    const auto isolation = request.entry.isolation ? request.entry.isolation : own->isolation;
    if (own->manager == Manager::pacemaker && own->wanted == Wanted::running &&
        own->isolation == isolation)
      return;
    auto* changed = table_.change(guest);
    changed->isolation = isolation;
    changed->manager = Manager::pacemaker;
    changed->failures = 0;
    changed->wanted = Wanted::running;
  } else if (seen == nullptr || seen->running == Running::no || crashed) {
    stopper_.stop_for_pacemaker(guest, turn.now.at, turn);
  }
}

std::string PacemakerGuests::why_not_stopped(GuestId guest) const {
  if (!table_.loaded()) return "the state volume is not read yet, so nothing can be given up on it";
  if (!guests_.connected()) return "libvirt does not answer on this host";
  if (const auto* own = table_.find_held(guest))
    return own->name + " is not gone yet, or its end is not on the volume yet";
  return "libvirt has not said that it is gone";
}

void PacemakerGuests::add_problems(std::vector<Problem>& list) const {
  for (const GuestId guest : wanted_elsewhere_)
    if (const auto* own = table_.find_held(guest); own != nullptr && !own->parting &&
                                                   !own->hand_over && guests_.connected() &&
                                                   !has_ended_here(guests_.find(guest)))
      list.push_back({"guest-stranded/end-unknown"_problem, about_guest(own->name)});
}

Instant PacemakerGuests::expiry_deadline() const {
  auto next = Instant::never();
  for (const auto& [guest, stop] : stops_) next = std::min(next, stop.deadline);
  return next;
}

Instant PacemakerGuests::deadline_without_volume() const {
  auto next = Instant::never();
  for (const auto& [guest, stop] : stops_)
    if (guests_.connected() && !stop.killing) next = std::min(next, stop.due());
  return std::max(next, unrecorded_from_);
}

Instant PacemakerGuests::next_deadline() const {
  auto next = Instant::never();
  if (!table_.loaded() || !guests_.connected()) return next;
  for (const auto& [guest, stop] : stops_) {
    const bool unowned = !starter_.contains(guest) && table_.find_held(guest) == nullptr;
    if (unowned && !stop.gone && !stop.killing) next = std::min(next, stop.due());
  }
  return next;
}

}  // namespace wardom::core
