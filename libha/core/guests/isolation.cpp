// The target's part that ends guests on a host that stands apart (apart.hpp), each as its isolation
// response says, and yields them: then the others start them.
//
// First the own table says that the guest is parting; nothing is done before that stands on the
// volume, and then it goes on to the yield, whatever becomes of the links or of this daemon. Else a
// guest that was asked to shut down, and does so a minute later, would be taken for one that its
// administrator wanted off. The yield is written on libvirt's word that no QEMU of the guest is
// left, which is asked for by a kill, also where the guest is seen to be off; and once nothing that
// it wrote can land any more (doc/decisions/0032).
#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/target.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {

const char* to_text(IsolationResponse response) {
  switch (response) {
    case IsolationResponse::leave: return "leave";
    case IsolationResponse::shutdown: return "shutdown";
    case IsolationResponse::kill: return "kill";
  }
  return "?";
}

std::optional<IsolationResponse> isolation_response(std::string_view word) {
  for (auto response :
       {IsolationResponse::leave, IsolationResponse::shutdown, IsolationResponse::kill})
    if (word == to_text(response)) return response;
  return std::nullopt;
}

void Target::respond(std::optional<Duration> isolated, Turn& turn) {
  if (isolated)
    begin_partings(*isolated, turn);
  else
    isolation_ = {};
  follow_table(turn);
  for (auto at = partings_.begin(); at != partings_.end();) {
    auto current = at++;  // finish_parting() removes it
    advance(current->first, current->second, isolated.has_value(), turn);
  }
}

// A guest that is not wanted running has nothing to lose; one whose start is under way is looked at
// again once that is settled.
void Target::begin_partings(Duration isolated, Turn& turn) {
  std::vector<GuestId> parting;
  for (const auto& own : cell_.wanted().guests)
    if (holds(own) && !own.parting && own.wanted == Wanted::running &&
        response_of(own) != IsolationResponse::leave && !works_.contains(own.guest))
      parting.push_back(own.guest);
  if (parting.empty()) return;
  if (isolation_.is_zero()) isolation_ = RecoveryId{turn.random.bits()};
  for (const auto& guest : parting) {
    auto* own = change_entry(guest);
    own->parting = true;
    const std::string why = "isolated for " + seconds_text(isolated);
    partings_[guest] = {why, isolation_, Recording{cell_.revision()}, false};
    turn.note({Severity::warning, "target", evidence_.self(), guest, isolation_, Step::parting,
               own->name + ": " + why + ", isolation response " + to_text(response_of(*own))});
  }
}

// What the table says is parting, be it from an earlier daemon, and nothing else.
void Target::follow_table(Turn& turn) {
  std::erase_if(partings_, [&](const auto& one) {
    const auto* own = entry(one.first);
    return own == nullptr || !holds(*own) || !own->parting;
  });
  for (const auto& own : cell_.wanted().guests) {
    if (!own.parting || !holds(own) || partings_.contains(own.guest)) continue;
    Parting parting{"stopped by Pacemaker", {}, Recording{cell_.acknowledged()}, true};
    parting.writes_late = own.anew != Anew::no;
    if (own.wanted == Wanted::stopped) {
      parting.stop = evidence_.timing().shutdown_patience;
    } else {
      if (isolation_.is_zero()) isolation_ = RecoveryId{turn.random.bits()};
      parting.failed = own.anew != Anew::no;
      parting.leaves = !parting.failed && leaves(own);
      if (parting.leaves) parting.stop = evidence_.timing().shutdown_patience;
      parting.why = parting.failed   ? "had failed before wardomd was restarted"
                    : parting.leaves ? "was leaving for maintenance before wardomd was restarted"
                                     : "isolated before wardomd was restarted";
      parting.recovery = isolation_;
    }
    partings_[own.guest] = std::move(parting);
  }
}

void Target::advance(GuestId guest, Parting& parting, bool isolated, Turn& turn) {
  if (const auto* recording = std::get_if<Recording>(&parting.step)) {
    if (cell_.acknowledged() < recording->revision) return;
    act_on_response(guest, parting, isolated, turn);
  }
  if (auto* step = std::get_if<ShuttingDown>(&parting.step)) shut_down(guest, parting, *step, turn);
  if (auto* step = std::get_if<Killing>(&parting.step)) {
    parting.writes_late = parting.writes_late || may_write_late(guest, turn.now.at);
    kill(guest, *step, turn);
  }
  if (auto* step = std::get_if<Draining>(&parting.step);
      step != nullptr && drained(step->drain, parting.writes_late, turn.now.at))
    finish_parting(guest, parting, std::string(step->how), turn);
}

// The last moment at which nothing has been done to the guest yet.
void Target::act_on_response(GuestId guest, Parting& parting, bool isolated, Turn& turn) {
  if (parting.leaves && !parting.resumed && !leaves(*entry(guest)))
    return stay(guest, parting, "the maintenance is over", turn);
  if (parting.leaves && !parting.resumed && disarmed())
    return stay(guest, parting, "the domain is disarmed, or nobody decides", turn);
  if (parting.stop) {
    parting.step = ShuttingDown{std::nullopt, turn.now.at, turn.now.at + *parting.stop};
    return;
  }
  if (parting.failed) return end_failed(guest, parting, turn);
  const auto response = response_of(*entry(guest));
  const bool off = !parting.resumed && (!isolated || response == IsolationResponse::leave);
  if (off) {
    stay(guest, parting, "its isolation response had not begun", turn);
  } else if (response == IsolationResponse::kill) {
    parting.step = Killing{"killed by its isolation response", std::nullopt, turn.now.at};
  } else {
    parting.step = ShuttingDown{std::nullopt, turn.now.at,
                                turn.now.at + evidence_.timing().shutdown_patience};
  }
}

void Target::stay(GuestId guest, Parting& parting, const std::string& why, Turn& turn) {
  auto* own = change_entry(guest);
  own->parting = false;
  own->anew = Anew::no;
  turn.note({Severity::notice, "target", evidence_.self(), guest, parting.recovery, Step::stays,
             own->name + " stays after all: " + why});
  parting.step = Recording{cell_.revision()};  // removed once the table is followed again
}

void Target::shut_down(GuestId guest, Parting& parting, ShuttingDown& step, Turn& turn) {
  const auto* now = seen(guest);
  const bool gone = hypervisor_ok_ && (now == nullptr || now->running == Running::no ||
                                       now->running == Running::crashed);
  const auto patience =
      wardom::to_text(parting.stop.value_or(evidence_.timing().shutdown_patience));
  const std::string by = parting.stop ? "" : " by its isolation response";
  if (gone) {
    parting.step = Killing{"shut down" + by, std::nullopt, turn.now.at};
  } else if (parting.stop == Duration::zero() ||
             (now != nullptr && now->running == Running::io_error)) {
    parting.step = Killing{"killed", std::nullopt, turn.now.at};  // it hears no power button
  } else if (turn.now.at >= step.until) {
    turn.note({Severity::warning, "target", evidence_.self(), guest, parting.recovery,
               parting.recovery.is_zero() ? Step::none : Step::parting,
               entry(guest)->name + " did not shut down within " + patience + ": it is killed"});
    parting.step = Killing{"asked to shut down" + by + ", killed after " + patience, std::nullopt,
                           turn.now.at};
  } else if (hypervisor_ok_ && !step.asked && turn.now.at >= step.next) {
    order(Act::shutdown, *entry(guest), turn);
    step.asked = turn.orders.acts.back().ticket;
  }
}

// A disk of its has failed, or it was struck while this host's heartbeats were late: its host may
// still write for it after its end.
bool Target::may_write_late(GuestId guest, Instant now) const {
  const auto* here = seen(guest);
  const auto struck = killed_.find(guest);
  return (here != nullptr && here->running == Running::io_error) ||
         (struck != killed_.end() && now - struck->second < counted_by_clock(me_.late_writes));
}

// Storage that stood still for the volume may have for the guest's disks too, whose connections
// outlive it and may go on later. That it did not as the guest ended only a later heartbeat shows.
// Stalls after that one lengthen the wait, and do not begin it anew: they may never cease.
bool Target::drained(Drain& drain, bool writes_late, Instant now) const {
  if (!evidence_.written_after(drain.gone) || evidence_.storage_stalls(now)) {
    drain.next = now + inquiry_interval(evidence_.timing());
    return false;
  }
  if (!drain.until) {
    const auto late = late_wait(me_.late_writes);
    auto until = writes_late ? drain.gone + late : drain.gone;
    if (const auto stalled = evidence_.storage_stalled(now))
      until = std::max(until, *stalled + late);
    drain.until = until - evidence_.stalled_for();
  }
  drain.next = *drain.until + evidence_.stalled_for();
  return now >= drain.next;
}

// It is gone, and only that is waited for, before its yield or its refusal.
bool Target::drains(GuestId guest) const {
  if (const auto work = works_.find(guest); work != works_.end()) {
    const auto* ending = std::get_if<Ending>(&work->second.step);
    return ending != nullptr && ending->drain;
  }
  const auto found = partings_.find(guest);
  return found != partings_.end() && std::holds_alternative<Draining>(found->second.step);
}

void Target::kill(GuestId guest, Killing& step, Turn& turn) {
  if (!hypervisor_ok_ || step.asked || turn.now.at < step.next) return;
  order(Act::kill, *entry(guest), turn);
  step.asked = turn.orders.acts.back().ticket;
}

void Target::on_parting_done(const ActDone& done, Turn& turn) {
  const auto found = partings_.find(done.guest);
  if (found == partings_.end()) return;
  if (auto* step = std::get_if<ShuttingDown>(&found->second.step);
      step != nullptr && step->asked == done.ticket) {
    step->asked.reset();
    step->next = turn.now.at + (done.ok ? kPressAgain : kActPause);
  } else if (auto* killing = std::get_if<Killing>(&found->second.step);
             killing != nullptr && killing->asked == done.ticket) {
    killing->asked.reset();
    killing->next = turn.now.at + kActPause;
    if (!done.ok || done.running != Running::no) return;
    found->second.step = Draining{killing->how, {turn.now.at}};
  }
}

void Target::finish_parting(GuestId guest, const Parting& parting, const std::string& how,
                            Turn& turn) {
  auto* own = change_entry(guest);
  if (own == nullptr || !holds(*own)) return;
  if (parting.leaves) own->anew = Anew::elsewhere;
  yield(*own, parting.why + ": " + how + ", then yielded", turn);
  own->recovery = parting.recovery;
  turn.note({parting.stop ? Severity::notice : Severity::warning, "target", evidence_.self(), guest,
             own->recovery, own->recovery.is_zero() ? Step::none : Step::yielded,
             own->name + ": " + own->reason});
  if (const auto stop = stops_.find(guest); stop != stops_.end()) stop->second.gone = true;
  partings_.erase(guest);
}

// libvirt's answers and the table's are inputs.
Instant Target::parting_deadline() const {
  auto next = Instant::never();
  for (const auto& [guest, parting] : partings_) {
    if (const auto* step = std::get_if<ShuttingDown>(&parting.step)) {
      next = std::min(next, step->until);
      if (hypervisor_ok_ && !step->asked) next = std::min(next, step->next);
    }
    if (const auto* step = std::get_if<Killing>(&parting.step))
      if (hypervisor_ok_ && !step->asked) next = std::min(next, step->next);
    if (const auto* step = std::get_if<Draining>(&parting.step))
      next = std::min(next, step->drain.next);
  }
  return next;
}

}  // namespace wardom::core
