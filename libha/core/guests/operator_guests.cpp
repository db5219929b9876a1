#include "libha/core/guests/operator_guests.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/base/local_formats.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_orders.hpp"
#include "libha/core/placement/filters.hpp"

namespace wardom::core {
namespace {

// For so long a released guest is left to the host that is to start it.
constexpr Duration kReleasedFor = std::chrono::seconds{30};
constexpr const char* kNoLongerProtected = "it is no longer protected";

}  // namespace

void OperatorGuests::on_command(const GuestCommand& command, Turn& turn) {
  if (table_.declared_dead())
    return reject_request(command.request, kFailed,
                          "this host's incarnation was declared dead; reboot it", turn);
  if (const auto earlier = pending_.find(command.guest); earlier != pending_.end()) {
    const auto why = "a newer command of " + command.by + " has replaced this one";
    if (earlier->second.requested)
      requests_.fail_start(command.guest, why, turn);
    else
      reject_request(earlier->second.command.request, kFailed, why, turn);
  }
  pending_[command.guest] = {command, turn.now.at + command.timeout};
}

void OperatorGuests::on_done(const ActDone& done, Turn& turn) {
  const auto found = pending_.find(done.guest);
  if (found == pending_.end() || found->second.defining != done.ticket) return;
  found->second.defining.reset();
  if (done.ok) return;
  reject_request(found->second.command.request, kFailed,
                 "its stale definition on " + host_text(table_.self()) + " cannot be replaced (" +
                     done.error + "); undefine it there, or run the command on another host",
                 turn);
  pending_.erase(found);
}

void OperatorGuests::on_lease_ended(Turn& turn) {
  for (const auto& [guest, pending] : pending_)
    if (!pending.requested) reject_for_ended_lease(pending.command.request, turn);
  pending_.clear();
}

void OperatorGuests::expire(Turn& turn) {
  std::erase_if(pending_, [&](const auto& one) {
    const auto& [guest, pending] = one;
    if (turn.now.at < pending.deadline) return false;
    if (!pending.requested) reject_request(pending.command.request, kFailed, why_late(guest), turn);
    return true;
  });
}

void OperatorGuests::tick(Turn& turn) {
  for (auto at = pending_.begin(); at != pending_.end();)
    at = advance(at->second, turn) ? pending_.erase(at) : std::next(at);
}

// true: the command is answered.
bool OperatorGuests::advance(Pending& pending, Turn& turn) {
  const auto& command = pending.command;
  if (pending.requested) {
    const auto* request = requests_.find(command.guest);
    if (request == nullptr || request->ticket != command.request) return true;
    const auto taken =
        starter_.contains(command.guest) ? Progress{} : taken_elsewhere(command.guest);
    if (taken) requests_.fail(command.guest, taken->exit_code, taken->text, turn);
    return taken.has_value();
  }
  Progress step;
  switch (command.verb) {
    case GuestVerb::start:
    case GuestVerb::retry:
      step = start(pending, turn);
      break;
    case GuestVerb::stop:
    case GuestVerb::adopt: {
      const auto* own = table_.find_held(command.guest);
      step = own != nullptr ? stop_held(pending, *own, turn) : stop_unheld(pending, turn);
      break;
    }
    case GuestVerb::release:
      step = release(pending, turn);
      break;
    case GuestVerb::park:
      step = park(pending, turn);
      break;
  }
  if (step)
    turn.orders.replies.push_back(
        {command.request, step->exit_code == kDone, step->exit_code, std::move(step->text)});
  return step.has_value();
}

OperatorGuests::Progress OperatorGuests::start(Pending& pending, Turn& turn) {
  const GuestId guest = pending.command.guest;
  if (requests_.contains(guest) || starter_.contains(guest)) return std::nullopt;
  if (const auto* own = table_.find_held(guest)) return start_held(pending, *own, turn);
  if (auto taken = taken_elsewhere(guest)) return taken;
  if (reclaimer_.reclaim_now(guest, turn)) return std::nullopt;
  if (auto no = why_definition_is_open(guest)) return no;
  const auto* record = record_of(guest);
  if (record == nullptr) return Outcome{kFailed, kNoLongerProtected};
  turn.note({Severity::notice, "operator", table_.self(), guest, RecoveryId{}, Step::none,
             record->name + " is to start here, says " + pending.command.by});
  request_start(pending, *record, turn.now.at);
  return std::nullopt;
}

OperatorGuests::Progress OperatorGuests::start_held(Pending& pending, const GuestEntry& own,
                                                    Turn& turn) {
  const auto* seen = guests_.find(own.guest);
  if (!state_known(own.guest) || own.parting) return std::nullopt;
  const bool retries = pending.command.verb == GuestVerb::retry;
  if (goes_on(seen)) {
    if (seen->running == Running::paused && (own.hand_over || seen->in_post_copy))
      return Outcome{kFailed, own.name + " is being migrated, and must not be resumed on " +
                                  host_text(table_.self()) + "; see `wardomctl migration list`"};
    if (seen->running == Running::paused && seen->paused_by_libvirt)
      return Outcome{kFailed, own.name + " is paused by a migration or a failed call; see its " +
                                  "problem in `wardomctl status` on " + host_text(table_.self())};
    if (seen->running == Running::paused)
      return Outcome{kFailed, own.name +
                                  (seen->asleep ? " sleeps; run `virsh dompmwakeup "
                                                : " is paused; run `virsh resume ") +
                                  own.name + "` on " + host_text(table_.self())};
    if (retries && own.failures > 0) table_.change(own.guest)->failures = 0;
    return Outcome{kDone, "it runs already"};
  }
  if (!idle_.is_idle(own)) return std::nullopt;
  if (starter_.lost_changes().contains(own.guest))
    return Outcome{kFailed,
                   own.name + " is not started: " + starter_.outdated_objection(own.guest)};
  if (!retries && seen != nullptr && seen->running == Running::io_error)
    return Outcome{kFailed, own.name + " is paused by an I/O error of a disk; `wardomctl guest " +
                                "retry " + own.name + "` kills it and starts it anew"};
  if (auto no = why_not_yielded(own)) return no;
  request_start(pending, own, turn.now.at);
  begin_stop(pending, "is to start anew", turn);
  return std::nullopt;
}

void OperatorGuests::request_start(Pending& pending, const GuestEntry& record, Instant now) {
  requests_.add_operator_start(pending.command.request, record, pending.deadline, now,
                               pending.command.accepts_old_copy);
  pending.requested = true;
}

OperatorGuests::Progress OperatorGuests::stop_held(Pending& pending, const GuestEntry& own,
                                                   Turn& turn) {
  const auto& command = pending.command;
  if (own.parting) {
    if (!pending.stopping && own.wanted == Wanted::stopped)
      stopper_.hurry(own.guest, turn.now.at + command.shutdown, turn.now.at);
    return std::nullopt;
  }
  // Pre-copy is cancelled first (waiting_stops). Post-copy has no way back, and only a kill ends
  // it.
  if (own.hand_over && command.verb == GuestVerb::stop) {
    if (!pending.stopping && command.shutdown == Duration::zero() &&
        own.hand_over->post_copy != PostCopy::no)
      begin_stop(pending, "is to stop", turn);
    return std::nullopt;
  }
  const bool off = state_known(own.guest) && !runs(guests_.find(own.guest));
  if (pending.stopping || command.verb == GuestVerb::adopt ||
      (off && own.wanted == Wanted::stopped))
    return table_.settled() ? Progress{Outcome{}} : std::nullopt;
  if (idle_.is_idle(own) && state_known(own.guest)) begin_stop(pending, "is to stop", turn);
  return std::nullopt;
}

// A guest that waits for a host is stopped by claiming it as one that is off.
OperatorGuests::Progress OperatorGuests::stop_unheld(Pending& pending, Turn& turn) {
  const GuestId guest = pending.command.guest;
  if (starter_.contains(guest)) return std::nullopt;
  if (auto taken = taken_elsewhere(guest)) return taken;
  if (requests_.contains(guest) || !table_.settled()) return std::nullopt;
  const auto* record = record_of(guest);
  if (record == nullptr) return Outcome{kFailed, kNoLongerProtected};
  const auto& facts = *find_guest_facts(board_, guest);
  for (const auto& one : facts.standing)
    if (const HostId target = one.assignment->target; target != table_.self())
      return Outcome{kNotYet, record->name + " is assigned to " + host_text(target) + " now"};
  if (!facts.standing.empty()) return std::nullopt;
  const auto* newest = facts.newest();
  const bool ended = !is_active(newest->entry->phase) || holder_is_dead(board_, *newest);
  const bool stops = pending.command.verb == GuestVerb::stop;
  const bool is_to_be_checked =
      stops && (starter_.has_outdated_record(guest) || recorder_.has_doubtful_copy(guest));
  if (stops && ended && newest->entry->wanted == Wanted::stopped && !is_to_be_checked)
    return Outcome{};
  if (const HostId writer = unfenced_writer(board_, guest); writer != kNoHost)
    return Outcome{kFailed, record->name + " may still run: " + not_barred_text(writer) +
                                "; power that host off"};
  GuestEntry entry = *record;
  if (const auto* unrecorded = board_.unrecorded_definition(guest))
    copy_definition(entry, *unrecorded);
  // libvirt's copy must be read first: once the guest is held, even a backup counts as an edit.
  if (pending.defining || !recorder_.knows_copy(guest)) return std::nullopt;
  const auto* seen = guests_.find(guest);
  const bool has_copy = seen != nullptr && (seen->defined || runs(seen));
  if (facts.record()->host != table_.self() || recorder_.has_stale_copy(guest) ||
      (is_to_be_checked && !has_copy)) {
    if (!state_known(guest)) return std::nullopt;
    if ((has_copy || is_to_be_checked) && pending.defined != entry.xml)
      return replace_stale_definition(pending, entry, turn);
  }
  copy_policy(entry, board_.wishes_of(*record));
  entry.reason.clear();
  entry.wanted = Wanted::stopped;
  entry.manager = Manager::wardom;
  entry.failures = 0;
  requests_.add_protect(Ticket{}, entry, turn);
  return std::nullopt;
}

// Once the guest is held, libvirt's definition is recorded, and `virsh start` boots it.
OperatorGuests::Progress OperatorGuests::replace_stale_definition(Pending& pending,
                                                                  const GuestEntry& record,
                                                                  Turn& turn) {
  const auto* seen = guests_.find(record.guest);
  if (runs(seen) || (seen != nullptr && seen->stopped == Stopped::saved))
    return Outcome{kRefused, host_text(table_.self()) + " has a " +
                                 (runs(seen) ? "running" : "saved") + " copy of " + record.name +
                                 " that is out of date; run the command on another host"};
  auto& act = order_act(Act::define, record, turn);
  act.xml = pending.defined = record.xml;
  pending.defining = act.ticket;
  return std::nullopt;
}

OperatorGuests::Progress OperatorGuests::release(Pending& pending, Turn& turn) {
  const GuestId guest = pending.command.guest;
  if (requests_.contains(guest) || starter_.contains(guest) || reclaimer_.reclaim_now(guest, turn))
    return std::nullopt;
  if (auto no = why_definition_is_open(guest)) return no;
  reclaimer_.leave_alone(guest, turn.now.at + kReleasedFor);
  const auto* own = table_.find_held(guest);
  if (own == nullptr) return table_.settled() ? Progress{Outcome{}} : std::nullopt;
  if (!state_known(guest) || !idle_.is_idle(*own)) return std::nullopt;
  if (const auto* seen = guests_.find(guest); runs(seen) && seen->running != Running::crashed)
    return Outcome{kFailed, own->name + " runs on " + host_text(table_.self()) +
                                "; `wardomctl guest migrate` sends it to another host"};
  if (auto no = why_not_yielded(*own)) return no;
  begin_stop(pending, "is to start on another host", turn);
  return std::nullopt;
}

// The disarmed domain starts the guest nowhere, and the armed one after the shutdown does.
OperatorGuests::Progress OperatorGuests::park(Pending& pending, Turn& turn) {
  const auto& command = pending.command;
  if (starter_.contains(command.guest)) return std::nullopt;
  const auto* own = table_.find_held(command.guest);
  if (own == nullptr) {
    if (auto taken = taken_elsewhere(command.guest)) return taken;
    return table_.settled() ? Progress{Outcome{}} : std::nullopt;
  }
  if (own->parting) {
    if (!std::exchange(pending.stopping, true))
      stopper_.hurry(own->guest, turn.now.at + command.shutdown, turn.now.at);
    return std::nullopt;
  }
  if (own->wanted != Wanted::running) return Outcome{};
  // Its stop was called off. A later shutdown brings its own time.
  if (pending.stopping) return Outcome{kFailed, "the shutdown of the domain was cancelled"};
  if (shuts_down(board_) && idle_.is_idle(*own) && state_known(own->guest))
    begin_stop(pending, "is to stop for the shutdown of the domain", turn);
  return std::nullopt;
}

void OperatorGuests::begin_stop(Pending& pending, const std::string& why, Turn& turn) {
  const auto& command = pending.command;
  StopPlan plan{why + ", says " + command.by};
  plan.shutdown_timeout = command.shutdown;
  plan.keeps = command.verb == GuestVerb::stop;
  plan.for_shutdown = command.verb == GuestVerb::park;
  const auto text = plan.why;
  auto& own = stopper_.begin(command.guest, std::move(plan));
  // A guest that should run stays so: if the start is lost, the decider places it (StartDelays).
  if (command.verb == GuestVerb::stop)
    own.wanted = Wanted::stopped;
  else if (own.wanted == Wanted::running)
    own.anew = Anew::anywhere;
  own.failures = 0;
  own.broke_apart = command.verb == GuestVerb::park && breaks_apart(own);
  pending.stopping = true;
  turn.note({Severity::notice, "operator", table_.self(), command.guest, RecoveryId{}, Step::none,
             own.name + " " + text});
}

// With a guest that runs, or that an earlier wave of the shutdown has stopped.
bool OperatorGuests::breaks_apart(const GuestEntry& own) const {
  const auto& groups = own.rules.apart;
  const auto& labels = capacity_.settings().labels;
  const auto zone = [&](HostId host) {
    return labels.contains(host) ? zone_of(labels.at(host), own.rules.apart_by) : "";
  };
  const auto own_zone = zone(table_.self());
  return !groups.empty() && std::ranges::any_of(board_.guests(), [&](const auto& one) {
    const Claim* other = one.second.record();
    if (one.first == own.guest || other == nullptr) return false;
    const auto& entry = *other->entry;
    return entry.wanted == Wanted::running &&
           (entry.broke_apart ||
            (entry.phase == GuestPhase::holding && !holder_is_dead(board_, *other))) &&
           std::ranges::find_first_of(groups, entry.rules.apart) != groups.end() &&
           (other->host == table_.self() || (!own_zone.empty() && zone(other->host) == own_zone));
  });
}

OperatorGuests::Progress OperatorGuests::why_definition_is_open(GuestId guest) const {
  if (!recorder_.has_doubtful_copy(guest)) return std::nullopt;
  const auto& name = table_.find(guest)->name;
  return Outcome{kRefused, "the definition of " + name + " on " + host_text(table_.self()) +
                               " differs from its record, and may be from a backup; there, run " +
                               "`wardomctl guest stop " + name + "` to go by the record, or " +
                               "`wardomctl guest protect " + name + "` to go by that definition"};
}

// A saved guest would lose its memory, and one that was migrated by hand runs somewhere.
OperatorGuests::Progress OperatorGuests::why_not_yielded(const GuestEntry& own) const {
  const auto* seen = guests_.find(own.guest);
  if (seen == nullptr || seen->running != Running::no) return std::nullopt;
  const auto there = " on " + host_text(table_.self());
  if (seen->stopped == Stopped::saved)
    return Outcome{kRefused, own.name + " was saved with its memory" + there + "; `virsh start " +
                                 own.name + "` or `virsh restore` there resumes it"};
  if (seen->stopped == Stopped::migrated)
    return Outcome{kRefused, own.name + " was migrated away by hand, and may run there; once it " +
                                 "is off there, run `virsh start " + own.name + "`" + there};
  return std::nullopt;
}

OperatorGuests::Progress OperatorGuests::taken_elsewhere(GuestId guest) const {
  const auto* newest = find_newest_claim(board_, guest);
  if (newest == nullptr || newest->host == table_.self() || !is_active(newest->entry->phase) ||
      holder_is_dead(board_, *newest))
    return std::nullopt;
  return Outcome{kNotYet, newest->entry->name + " belongs to " + host_text(newest->host) + " now"};
}

// nullptr: it is not protected. The own table has an unprotect before the board does.
const GuestEntry* OperatorGuests::record_of(GuestId guest) const {
  const auto* facts = find_guest_facts(board_, guest);
  const auto* record = facts == nullptr ? nullptr : facts->record();
  if (record == nullptr || record->entry->xml.empty()) return nullptr;
  const auto* own = table_.find(guest);
  const bool unprotected = own != nullptr && is_tombstone(*own) && own->generation > facts->top;
  return unprotected ? nullptr : record->entry;
}

bool OperatorGuests::state_known(GuestId guest) const {
  const auto* seen = guests_.find(guest);
  return guests_.responsive() && (seen == nullptr || seen->running != Running::unknown);
}

std::string OperatorGuests::why_late(GuestId guest) const {
  const auto there = " on " + host_text(table_.self());
  if (!table_.loaded()) return "the state volume is not read" + there + "; see `wardomctl status`";
  if (!guests_.responsive()) return "libvirt does not answer" + there;
  if (starter_.contains(guest)) return "a start of it is still under way" + there;
  const auto* own = table_.find_held(guest);
  if (own == nullptr) return "the decider gave no assignment in time; see `wardomctl status`";
  return own->name + (own->parting ? " is still being stopped" : " is being migrated") + there +
         "; `wardomctl why " + own->name + "` says more";
}

std::map<GuestId, std::string> OperatorGuests::waiting_stops() const {
  std::map<GuestId, std::string> stops;
  for (const auto& [guest, pending] : pending_)
    if (const auto verb = pending.command.verb;
        (verb == GuestVerb::stop || verb == GuestVerb::park) && !pending.stopping)
      stops.emplace(guest, pending.command.by);
  return stops;
}

Instant OperatorGuests::next_deadline() const {
  auto next = Instant::never();
  for (const auto& [guest, pending] : pending_) next = std::min(next, pending.deadline);
  return next;
}

}  // namespace wardom::core
