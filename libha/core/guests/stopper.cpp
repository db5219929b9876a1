#include "libha/core/guests/stopper.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_orders.hpp"
#include "libha/core/guests/maintenance_rules.hpp"

namespace wardom::core {
namespace {

// So long after its kill was spared, a guest may still obey its power button.
constexpr Duration kLateShutdown = std::chrono::minutes{30};
// libvirt needs up to 40 s to end a QEMU that waits for its disks.
constexpr Duration kLateKill = std::chrono::seconds{45};

// It does not run here any more, and a stop would kill it at its destination.
bool has_left_by_post_copy(const GuestEntry& own, const GuestSeen* seen) {
  return own.hand_over && own.hand_over->post_copy != PostCopy::no && seen != nullptr &&
         (seen->running == Running::no || (seen->running == Running::paused && seen->in_post_copy));
}

}  // namespace

void Stopper::recall(const BootJournal& journal) {
  for (const auto& one : journal.cancelled_stops) {
    StopPlan plan{one.why, one.recovery, Duration::zero()};
    plan.writes_late = one.writes_late;
    asked_to_shut_down_[one.guest] = {std::move(plan), one.until, one.anew, one.killed_until};
  }
}

void Stopper::write(BootJournal& journal) const {
  journal.cancelled_stops.clear();
  for (const auto& [guest, one] : asked_to_shut_down_)
    journal.cancelled_stops.push_back({guest, one.plan.why, one.plan.recovery, one.anew,
                                       one.plan.writes_late, one.until, one.killed_until});
}

GuestEntry& Stopper::begin(GuestId guest, StopPlan plan) {
  auto& own = *table_.change(guest);
  own.parting = true;
  const auto* seen = guests_.find(guest);
  plan.switched = seen != nullptr && seen->in_post_copy && seen->running == Running::paused;
  sequences_[guest] = {std::move(plan), Recording{table_.revision()}};
  return own;
}

// The stop of a guest that has failed is a step of the recovery that PacemakerGuests has opened.
StopPlan Stopper::plan_for_pacemaker(const GuestEntry& own) const {
  if (own.manager != Manager::pacemaker || own.failures == 0) return {"stopped by Pacemaker"};
  const auto failure = guests_.failure_of(own.guest);
  return {failure ? describe_failure(*failure) : "has failed", own.recovery};
}

// This also replaces an isolation response in progress, after which nobody starts the guest.
void Stopper::stop_for_pacemaker(GuestId guest, Instant kill_at, Turn& turn) {
  StopPlan plan = plan_for_pacemaker(*table_.find(guest));
  plan.shutdown_timeout = std::max(kill_at - turn.now.at, Duration::zero());
  const auto earlier = sequences_.find(guest);
  plan.writes_late = earlier != sequences_.end() && earlier->second.plan.writes_late;
  auto& own = begin(guest, std::move(plan));
  if (std::exchange(own.manager, Manager::pacemaker) == Manager::wardom) own.failures = 0;
  own.wanted = Wanted::stopped;
  turn.note({Severity::notice, "target", table_.self(), guest, RecoveryId{}, Step::none,
             own.name + " is stopped by Pacemaker"});
}

void Stopper::hurry(GuestId guest, Instant kill_at, Instant now) {
  const auto found = sequences_.find(guest);
  if (found == sequences_.end()) return;
  auto& timeout = found->second.plan.shutdown_timeout;
  if (!timeout) return;
  // A shutdown of the domain repeats its order, so an earlier time is that of one that has ended.
  const bool replaces = found->second.plan.for_shutdown;
  const auto left = std::max(kill_at - now, Duration::zero());
  if (auto* step = std::get_if<ShuttingDown>(&found->second.step))
    step->kill_at = replaces ? kill_at : std::min(step->kill_at, kill_at);
  else if (std::holds_alternative<Recording>(found->second.step))
    timeout = replaces ? left : std::min(*timeout, left);
}

void Stopper::give_up_lost(GuestId guest, const std::string& why, Turn& turn) {
  begin(guest, {"lost while it was handed over (" + why + ")", RecoveryId{turn.random.bits()}});
  // What post-copy has left of it is killed once the table says so.
  if (!guests_.connected() || runs(guests_.find(guest))) {
    sequences_.at(guest).plan.shutdown_timeout = Duration::zero();
    return;
  }
  sequences_.at(guest).step = Killing{"it was off", std::nullopt, turn.now.at};
}

std::vector<GuestId> Stopper::tick(std::optional<Duration> isolated, Turn& turn) {
  if (isolated)
    begin_isolation_responses(*isolated, turn);
  else
    isolation_ = {};
  follow_table(turn);
  std::vector<GuestId> yielded;
  for (auto at = sequences_.begin(); at != sequences_.end();) {
    if (advance(at->first, at->second, isolated.has_value(), turn)) {
      yielded.push_back(at->first);
      at = sequences_.erase(at);
    } else {
      ++at;
    }
  }
  return yielded;
}

RecoveryId Stopper::isolation_recovery(Turn& turn) {
  if (isolation_.is_zero()) isolation_ = RecoveryId{turn.random.bits()};
  return isolation_;
}

// A guest that is not wanted running has nothing to lose, and one that no other host could run
// nothing to gain. One whose start is in progress is considered once that is settled.
void Stopper::begin_isolation_responses(Duration isolated, Turn& turn) {
  std::vector<GuestId> stopping;
  for (const auto& own : table_.entries())
    if (table_.holds(own) && !own.parting && own.wanted == Wanted::running &&
        response_of(own) != IsolationResponse::leave && !starter_.contains(own.guest) &&
        !has_left_by_post_copy(own, guests_.find(own.guest)) &&
        !capacity_.is_bound_to(own, table_.self()))
      stopping.push_back(own.guest);
  for (const auto& guest : stopping) {
    const RecoveryId recovery = isolation_recovery(turn);
    const std::string why = "isolated for " + seconds_text(isolated);
    const auto& own = begin(guest, {why, recovery});
    turn.note({Severity::warning, "target", table_.self(), guest, recovery, Step::parting,
               own.name + ": " + why + ", isolation response " + to_text(response_of(own))});
  }
}

// Keeps a sequence for exactly those guests that the table marks as parting.
void Stopper::follow_table(Turn& turn) {
  std::erase_if(asked_to_shut_down_, [&](const auto& one) {
    const auto* own = table_.find_held(one.first);
    return own == nullptr || own->wanted != Wanted::running;
  });
  if (!asked_to_shut_down_.empty())
    for (const auto& [guest, seen] : guests_.all()) resume_called_off_stop(seen, turn.now.at);
  std::erase_if(sequences_, [&](const auto& one) {
    const auto* own = table_.find_held(one.first);
    return own == nullptr || !own->parting;
  });
  for (const auto& own : table_.entries())
    if (own.parting && table_.holds(own) && !sequences_.contains(own.guest))
      sequences_[own.guest] = {inherited_plan(own, turn), Recording{table_.acknowledged()}, true};
}

// What an earlier daemon had planned, as far as the entry shows.
StopPlan Stopper::inherited_plan(const GuestEntry& own, Turn& turn) {
  StopPlan plan = plan_for_pacemaker(own);
  plan.writes_late = own.anew != Anew::no;
  if (own.wanted == Wanted::stopped) {
    plan.shutdown_timeout = timing_.shutdown_patience;
    if (own.manager != Manager::wardom) return plan;
    plan.why = "stopped by an operator";
    turn.note({Severity::notice, "target", table_.self(), own.guest, RecoveryId{}, Step::none,
               own.name + " was being stopped when wardomd was restarted: the stop goes on, " +
                   "and it is killed after " + wardom::to_text(timing_.shutdown_patience) +
                   " unless the stop is repeated with a shorter timeout"});
    return plan;
  }
  plan.recovery = isolation_recovery(turn);
  plan.failed = own.anew != Anew::no;
  plan.for_maintenance = !plan.failed && maintenance_move(board_, table_, own);
  if (plan.for_maintenance) plan.shutdown_timeout = timing_.shutdown_patience;
  plan.why = plan.failed            ? "had failed before wardomd was restarted"
             : plan.for_maintenance ? "was leaving for maintenance before wardomd was restarted"
                                    : "isolated before wardomd was restarted";
  return plan;
}

// Takes as many steps as are possible now. true: the guest is yielded.
bool Stopper::advance(GuestId guest, StopSequence& sequence, bool isolated, Turn& turn) {
  const auto now = turn.now.at;
  auto& plan = sequence.plan;
  if (const auto* recording = std::get_if<Recording>(&sequence.step)) {
    if (table_.acknowledged() < recording->revision) return false;
    choose_first_step(guest, sequence, isolated, turn);
  }
  if (auto* step = std::get_if<ShuttingDown>(&sequence.step))
    shut_down(guest, sequence, *step, turn);
  if (const auto* step = std::get_if<Draining>(&sequence.step);
      step != nullptr && runs(guests_.find(guest)))  // a start has overtaken the kill
    sequence.step = Killing{step->how, std::nullopt, now};
  if (auto* step = std::get_if<Killing>(&sequence.step)) {
    plan.writes_late = plan.writes_late || late_writes_.possible(guest, now);
    if (guests_.connected() && !step->asked && now >= step->next)
      step->asked = order_act(Act::kill, *table_.find(guest), turn).ticket;
  }
  auto* step = std::get_if<Draining>(&sequence.step);
  if (step == nullptr ||
      (!plan.keeps && late_writes_.awaits_stores(guest, step->drain, plan.writes_late, now)))
    return false;
  return !recorder_.awaits_definition(guest) &&
         late_writes_.drained(step->drain, plan.writes_late, now) &&
         finish(guest, plan, step->how, turn);
}

std::map<GuestId, Instant> Stopper::ended_guests() const {
  std::map<GuestId, Instant> ended;
  for (const auto& [guest, sequence] : sequences_)
    if (const auto* step = std::get_if<Draining>(&sequence.step);
        step != nullptr && !sequence.plan.keeps)
      ended[guest] = step->drain.ended;
  return ended;
}

// The last moment at which nothing has been done to the guest, so the stop can be called off.
void Stopper::choose_first_step(GuestId guest, StopSequence& sequence, bool isolated, Turn& turn) {
  const auto now = turn.now.at;
  const auto& plan = sequence.plan;
  const auto& own = *table_.find(guest);
  if (plan.for_maintenance && !sequence.inherited) {
    if (!maintenance_move(board_, table_, own))
      return call_off(guest, sequence, "the maintenance is over", turn);
    if (disarmed_or_undecided(board_))
      return call_off(guest, sequence, "the domain is disarmed, or nobody decides", turn);
  }
  if (plan.shutdown_timeout) {
    sequence.step = ShuttingDown{std::nullopt, now, now + *plan.shutdown_timeout};
    return;
  }
  if (plan.failed) return confirm_failure(guest, sequence, turn);
  const auto response = response_of(own);
  if (!sequence.inherited && (!isolated || response == IsolationResponse::leave))
    call_off(guest, sequence, "its isolation response had not begun", turn);
  else if (response == IsolationResponse::kill)
    sequence.step = Killing{"killed by its isolation response", std::nullopt, now};
  else
    sequence.step = ShuttingDown{std::nullopt, now, now + timing_.shutdown_patience};
}

// Somebody may have repaired the guest meanwhile.
void Stopper::confirm_failure(GuestId guest, StopSequence& sequence, Turn& turn) {
  const auto* seen = guests_.find(guest);
  if (!guests_.connected() || (seen != nullptr && seen->running == Running::unknown)) return;
  if (goes_on(seen) && !(sequence.plan.for_stall && guests_.store_wait(guest) != nullptr)) {
    // The earlier daemon may have pressed its power button: for a hang, or the domain's shutdown.
    if (sequence.inherited && (table_.find(guest)->hang.watches() || shuts_down(board_))) {
      auto plan = sequence.plan;
      plan.shutdown_timeout = Duration::zero();
      asked_to_shut_down_[guest] = {std::move(plan), turn.now.at + kLateShutdown};
    }
    // Or it may have ordered its kill, for a stalled store.
    if (sequence.inherited && table_.find(guest)->anew == Anew::elsewhere) {
      const auto until = turn.now.at + kLateKill;
      CalledOff killed{sequence.plan, until, Anew::elsewhere};
      killed.plan.shutdown_timeout = Duration::zero();
      asked_to_shut_down_.try_emplace(guest, std::move(killed)).first->second.killed_until = until;
    }
    return call_off(guest, sequence, "it runs again", turn);
  }
  // After an earlier daemon's kill nothing would show the failure any more.
  const bool killed = sequence.inherited && !guests_.failure_of(guest);
  if (disarmed_or_undecided(board_) && !killed && !shuts_down(board_))
    return call_off(guest, sequence, "the domain is disarmed, or nobody decides", turn);
  sequence.step = Killing{"ended", std::nullopt, turn.now.at};
}

void Stopper::call_off(GuestId guest, StopSequence& sequence, const std::string& why, Turn& turn) {
  auto* own = table_.change(guest);
  own->parting = false;
  own->anew = Anew::no;
  turn.note({Severity::notice, "target", table_.self(), guest, sequence.plan.recovery, Step::stays,
             own->name + " stays after all: " + why});
  sequence.step = Recording{table_.revision()};  // until follow_table() removes it
}

// nullptr: the reason for the stop still holds.
const char* Stopper::why_spared(const GuestEntry& own, const StopSequence& sequence) const {
  const auto& plan = sequence.plan;
  if (plan.for_maintenance && !maintenance_move(board_, table_, own))
    return "the maintenance is over";
  if (plan.for_shutdown && !shuts_down(board_)) return "the shutdown of the domain was cancelled";
  if (!plan.for_hang || shuts_down(board_)) return nullptr;
  if (sequence.showed_life) return "it shows signs of life again";
  if (!own.hang.watches() || own.hang.response == FailureResponse::leave)
    return "its rule has changed";
  return disarmed_or_undecided(board_) ? "the domain is disarmed, or nobody decides" : nullptr;
}

void Stopper::shut_down(GuestId guest, StopSequence& sequence, ShuttingDown& step, Turn& turn) {
  const auto now = turn.now.at;
  const auto& plan = sequence.plan;
  const auto* seen = guests_.find(guest);
  const auto& own = *table_.find(guest);
  const bool gone = guests_.connected() && (seen == nullptr || seen->running == Running::no ||
                                            seen->running == Running::crashed);
  const std::string by = plan.shutdown_timeout ? "" : " by its isolation response";
  if (gone) {
    sequence.step = Killing{"shut down" + by, std::nullopt, now};
  } else if (const auto* why = why_spared(own, sequence);
             why != nullptr && (now >= step.kill_at || plan.for_shutdown)) {
    asked_to_shut_down_[guest] = {plan, now + kLateShutdown, own.anew};
    call_off(guest, sequence, why, turn);
  } else if (plan.shutdown_timeout == Duration::zero() ||
             (seen != nullptr && (seen->running == Running::io_error || seen->in_post_copy))) {
    sequence.step = Killing{"killed", std::nullopt, now};  // it cannot react to its power button
  } else if (now >= step.kill_at) {
    const auto timeout = wardom::to_text(plan.shutdown_timeout.value_or(timing_.shutdown_patience));
    turn.note({Severity::warning, "target", table_.self(), guest, plan.recovery,
               plan.recovery.is_zero() ? Step::none : Step::parting,
               own.name + " did not shut down within " + timeout + ": it is killed"});
    sequence.step =
        Killing{"asked to shut down" + by + ", killed after " + timeout, std::nullopt, now};
  } else if (guests_.connected() && !step.asked && now >= step.next) {
    step.asked = order_act(Act::shutdown, own, turn).ticket;
  }
}

bool Stopper::finish(GuestId guest, const StopPlan& plan, const std::string& how, Turn& turn) {
  auto* own = table_.change(guest);
  if (own == nullptr || !table_.holds(*own)) return false;
  if (plan.keeps) {
    own->parting = false;
    turn.note({Severity::notice, "target", table_.self(), guest, RecoveryId{}, Step::none,
               own->name + ": " + how + "; it stays off", WallTime{}, Event::guest_shut_down});
    return true;
  }
  if (plan.for_maintenance) own->anew = Anew::elsewhere;
  mark_yielded(*own, plan.why + ": " + how + ", then yielded", turn.now.wall);
  own->recovery = plan.recovery;
  turn.note({plan.shutdown_timeout ? Severity::notice : Severity::warning, "target", table_.self(),
             guest, own->recovery, own->recovery.is_zero() ? Step::none : Step::yielded,
             own->name + ": " + own->reason});
  if (own->manager == Manager::pacemaker && own->failures > 0 && !own->recovery.is_zero())
    turn.note({Severity::notice, "target", table_.self(), GuestId{}, own->recovery, Step::finished,
               "Pacemaker decides whether and where " + own->name + " starts again"});
  return true;
}

// A shutdown that follows a stop that was called off is not its administrator's wish. That is
// remembered until the yield, since loading the table drops a mark that was not written.
void Stopper::resume_called_off_stop(const GuestSeen& seen, Instant now) {
  const auto found = asked_to_shut_down_.find(seen.guest);
  if (found == asked_to_shut_down_.end()) return;
  auto& asked = found->second;
  const bool off = seen.running == Running::no;
  const bool runs_again = runs(&seen) && asked.until == Instant::never();
  // libvirt tells the cause of a shutdown only to a daemon that runs then.
  const bool by_this_stop = seen.stopped == Stopped::by_guest || seen.stopped == Stopped::none ||
                            (seen.stopped == Stopped::by_admin && now < asked.killed_until);
  if (now >= asked.until || runs_again || (off && !by_this_stop)) {
    asked_to_shut_down_.erase(found);
    return;
  }
  if (!off) return;
  asked.until = Instant::never();
  const auto* own = table_.loaded() ? table_.find_held(seen.guest) : nullptr;
  if (own != nullptr && !own->parting && !own->hand_over && own->wanted == Wanted::running) {
    auto plan = asked.plan;
    plan.for_maintenance = false;
    begin(seen.guest, std::move(plan)).anew = asked.anew;
  }
}

void Stopper::on_guest(const GuestSeen& seen, Turn& turn) {
  resume_called_off_stop(seen, turn.now.at);
  const auto found = sequences_.find(seen.guest);
  if (found != sequences_.end() && found->second.plan.switched && seen.running == Running::yes)
    kill_resumed_source(table_.self(), seen, turn);
}

void Stopper::on_life_sign(GuestId guest) {
  if (const auto found = sequences_.find(guest); found != sequences_.end())
    found->second.showed_life = true;
}

void Stopper::on_done(const ActDone& done, Instant now) {
  const auto found = sequences_.find(done.guest);
  if (found == sequences_.end()) return;
  if (auto* step = std::get_if<ShuttingDown>(&found->second.step);
      step != nullptr && step->asked == done.ticket) {
    step->asked.reset();
    step->next = now + (done.ok ? kPowerButtonInterval : kActRetryPause);
  } else if (auto* killing = std::get_if<Killing>(&found->second.step);
             killing != nullptr && killing->asked == done.ticket) {
    killing->asked.reset();
    killing->next = now + kActRetryPause;
    if (done.ok && done.running == Running::no) found->second.step = Draining{killing->how, {now}};
  }
}

// A call in progress may have been lost with the connection.
void Stopper::on_libvirt_disconnected() {
  for (auto& [guest, sequence] : sequences_) {
    if (auto* step = std::get_if<ShuttingDown>(&sequence.step)) step->asked.reset();
    if (auto* step = std::get_if<Killing>(&sequence.step)) step->asked.reset();
  }
}

bool Stopper::is_draining(GuestId guest) const {
  const auto found = sequences_.find(guest);
  return found != sequences_.end() && std::holds_alternative<Draining>(found->second.step) &&
         !runs(guests_.find(guest));
}

std::size_t Stopper::stops_for_maintenance() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      sequences_, [](const auto& one) { return one.second.plan.for_maintenance; }));
}

// The answers of libvirt and of the volume are inputs, and need no deadline.
Instant Stopper::next_deadline() const {
  auto next = Instant::never();
  for (const auto& [guest, sequence] : sequences_) {
    if (const auto* step = std::get_if<ShuttingDown>(&sequence.step)) {
      next = std::min(next, step->kill_at);
      if (guests_.connected() && !step->asked) next = std::min(next, step->next);
    }
    if (const auto* step = std::get_if<Killing>(&sequence.step))
      if (guests_.connected() && !step->asked) next = std::min(next, step->next);
    if (const auto* step = std::get_if<Draining>(&sequence.step))
      if (!recorder_.awaits_definition(guest)) next = std::min(next, step->drain.next);
  }
  return next;
}

void Stopper::add_problems(std::vector<Problem>& list, Instant now) const {
  for (const auto& [guest, sequence] : sequences_) {
    const auto* own = table_.find(guest);
    if (own != nullptr && guests_.connected() && std::holds_alternative<Killing>(sequence.step))
      list.push_back({"guest-not-ended"_problem, about_guest(own->name)});
    if (own != nullptr && !sequence.plan.keeps && is_draining(guest))
      late_writes_.add_pending_write(*own, list, now);
  }
}

}  // namespace wardom::core
