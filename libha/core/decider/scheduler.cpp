#include "libha/core/decider/scheduler.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/decider/retry_order.hpp"
#include "libha/core/detect/outdated_record.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// Why a guest with this newest claim needs a host.
Cause cause_of(const Board& board, const Claim& claim) {
  const auto& entry = *claim.entry;
  if (is_active(entry.phase)) return is_only_fenced(board, claim) ? Cause::fenced : Cause::verdict;
  return entry.phase == GuestPhase::yielded ? Cause::yielded : Cause::retry;
}

// Of the guest as last recorded, the latest first.
std::vector<const Claim*> refusals_of(const GuestFacts& facts, bool recovers) {
  std::vector<const Claim*> refusals;
  for (const auto& claim : facts.claims) {
    const auto& entry = *claim.entry;
    if (entry.phase != GuestPhase::refused ||
        entry.generation < recorded_by(*facts.newest()->entry))
      continue;
    // The target of a migration that was called off has refused no start of this recovery.
    if (!recovers || !entry.recovery.is_zero()) refusals.push_back(&claim);
  }
  std::ranges::stable_sort(refusals, std::greater{},
                           [](const Claim* claim) { return claim->entry->generation; });
  return refusals;
}

// "; host 2: libvirt's error" for the first few. One from before the guest's yield ended a
// migration, and no start. Two hosts' clocks tell that, which will do for a message alone.
std::string refusals_text(const GuestFacts& facts, bool recovers) {
  constexpr int kMostQuoted = 3;
  auto refusals = refusals_of(facts, recovers);
  std::erase_if(refusals, [&](const Claim* claim) {
    const auto& last = *facts.newest()->entry;
    return !recovers && last.phase == GuestPhase::yielded && claim->entry->since < last.since;
  });
  std::string text;
  int named = 0;
  for (const auto* claim : refusals)
    if (!claim->entry->reason.empty() && named++ < kMostQuoted)
      text += "; " + host_text(claim->host) + ": " + claim->entry->reason;
  return text;
}

// A host that may run the guests by another copy of the state volume, also those that this copy
// records for an earlier boot of this host, or for a host that is off; kNoHost: none does.
HostId user_of_other_copy(const Evidence& evidence, Instant now) {
  const auto& timing = evidence.timing();
  const bool alone = std::ranges::none_of(evidence.members(), [&](HostId host) {
    return host != evidence.self() && evidence.of(host).disk.grew;
  });
  for (const HostId host : evidence.members()) {
    const auto& member = evidence.of(host);
    const auto& slot = member.disk.slot;
    const bool power_is_awaited =
        alone && host != evidence.self() && slot && slot->state != SlotState::left &&
        !member.dead_since && !member.power.asked && !member.heard_booting(now, timing) &&
        !member.disk.silence.lasted(disk_silent_after(timing) + timing.bmc_timeout);
    if (power_is_awaited || may_use_other_copy(evidence, host, now)) return host;
  }
  return kNoHost;
}

}  // namespace

void Scheduler::on_takeover() {
  for (const auto& assignment : assignments_.all())
    if (!assignment.recovery.is_zero()) open_recovery(assignment.recovery, assignment.from);
  request_round();
}

void Scheduler::on_retired(const Assignments::Retired& retired) {
  for (const auto& [guest, target] : retired.unclaimed)
    attempts_[guest].silent.set(evidence_.index_of(target));
  request_round();
}

void Scheduler::reset_attempts(GuestId guest) {
  attempts_.erase(guest);
  request_round();
}

bool Scheduler::advance_round(bool armed, bool has_bid, Instant now) {
  if (!reading_since_ && round_due(armed, has_bid, now)) {
    round_requested_ = false;
    reading_since_ = now;
    board_.want_all();
  }
  if (!reading_since_ || !board_.read_since(*reading_since_)) return false;
  reading_since_.reset();
  if (board_.unknown_cell().empty()) return true;
  request_round();  // fail closed, and read again
  return false;
}

bool Scheduler::round_due(bool armed, bool has_bid, Instant now) {
  if (!armed) return round_requested_;
  for (const auto& [guest, attempt] : attempts_)
    if (awaits_retry(guest) && now >= attempt.next) round_requested_ = true;
  if (delays_.take_expired(now)) round_requested_ = true;
  if (doubted_ != kNoHost && user_of_other_copy(evidence_, now) != doubted_)
    round_requested_ = true;
  const auto is_settled = [&](GuestId guest) {
    return newest_claim(guest) == nullptr || !awaits_person(board_.guests().at(guest));
  };
  if (std::erase_if(outdated_, is_settled) > 0) round_requested_ = true;
  if (waves_.due(now) || has_bid) round_requested_ = true;
  // A claim can end without an open assignment: one that came after the withdrawal is refused.
  if (seen_revision_ != board_.revision()) {
    seen_revision_ = board_.revision();
    for (const auto& [guest, facts] : board_.guests())
      round_requested_ =
          round_requested_ || (!assignments_.is_open(guest) && liveness_.needs_host(facts));
  }
  if (!attempts_.empty() && new_host_is_fit(now)) {
    for (auto& [guest, attempt] : attempts_) attempt = {0, now, attempt.why, attempt.recovery, {}};
    round_requested_ = true;
  }
  return round_requested_;
}

// An unplaced guest is retried at its time, unless it has found a place since.
bool Scheduler::awaits_retry(GuestId guest) const {
  return !assignments_.is_open(guest) && !waves_.waits(guest);
}

bool Scheduler::new_host_is_fit(Instant now) {
  MemberSet fit;
  for (const auto& one : capacity_.fit_hosts(now)) fit.set(evidence_.index_of(one.host));
  const bool grown = last_fit_ && (fit & ~*last_fit_).any();
  last_fit_ = fit;
  return grown;
}

void Scheduler::place_guests(Turn& turn) {
  settle_starts();
  auto fit = capacity_.candidates(turn.now.at);
  const auto requests = placement_requests(fit, turn);
  if (requests.empty()) return;
  cold_start_.begin_round(requests, fit, turn.now.at);
  assign(requests, fit, turn);
}

// Takes guests out of their start wave that are up, or whose start has ended otherwise.
void Scheduler::settle_starts() {
  const auto settled = [&](GuestId guest) {
    if (assignments_.is_open(guest)) return false;
    const auto* newest = newest_claim(guest);
    return newest == nullptr || newest->entry->phase != GuestPhase::holding || newest->entry->up ||
           liveness_.ended(*newest);
  };
  for (const auto& guest : waves_.starting())
    if (settled(guest)) waves_.settled(guest);
}

// The guests that should run, that no live host owns, and that may be placed now.
std::vector<Seeker> Scheduler::placement_requests(const std::vector<Candidate>& fit, Turn& turn) {
  std::vector<Seeker> requests;
  std::set<GuestId> without_owner;
  unfinished_.clear();
  outdated_.clear();
  delays_.begin_round(turn.now.at);
  const HostId doubted = user_of_other_copy(evidence_, turn.now.at);
  doubted_ = kNoHost;
  for (const auto& [guest, facts] : board_.guests()) {
    if (assignments_.is_open(guest)) {
      without_owner.insert(guest);
      continue;
    }
    if (!liveness_.needs_host(facts)) {
      // Starts the L_late wait now, so that a later start request need not wait in full.
      if (!liveness_.owned(facts)) delays_.writes_may_land(facts, turn.now.at);
      if (const auto* source = dead_migration_source(facts))
        unfinished_.insert(recovery_of(*source));
      // On a fenced host, it waits for the verdict.
      const auto* held = kept_running_by_wardom(facts) ? facts.newest() : nullptr;
      if (held != nullptr && !liveness_.ended(*held))
        if (const auto* fence = board_.decided_fence(held->host, held->entry->holder)) {
          open_recoveries_.try_emplace(fence->recovery, held->host);
          unfinished_.insert(fence->recovery);
        }
      continue;
    }
    if (awaits_person(facts)) {
      outdated_.insert(guest);
      continue;
    }
    const Claim* newest = facts.newest();
    without_owner.insert(guest);
    const bool late = delays_.writes_may_land(facts, turn.now.at) ||
                      delays_.gives_way(*newest, turn.now.at) ||
                      delays_.awaits_operator(*newest->entry, turn.now.at);
    if (doubted != kNoHost && newest->entry->holder != liveness_.own().incarnation) {
      doubted_ = doubted;
      attempts_.erase(guest);
      waves_.waits_no_more(guest);
    } else if (!late) {
      if (auto one = placement_request(guest, facts, fit, turn))
        requests.push_back(std::move(*one));
    }
    const auto attempt = attempts_.find(guest);
    const auto expiry = delays_.next_expiry();
    if (late && expiry && attempt != attempts_.end())  // a retry before then is useless
      attempt->second.next = std::max(attempt->second.next, *expiry);
    if (late || attempt == attempts_.end() || !attempt->second.exhausted())
      unfinished_.insert(recovery_of(*newest));
  }
  std::erase_if(attempts_,
                [&](const auto& attempt) { return !without_owner.contains(attempt.first); });
  std::erase_if(returned_, [&](GuestId guest) { return !without_owner.contains(guest); });
  std::vector<GuestId> no_longer_waiting;
  for (const auto& [guest, waiting] : waves_.waiting())
    if (!without_owner.contains(guest)) no_longer_waiting.push_back(guest);
  for (const auto& guest : no_longer_waiting) waves_.forget(guest);
  return requests;
}

// Of a guest that needs a host: its record is outdated, or may be and the policy lets it wait.
bool Scheduler::awaits_person(const GuestFacts& facts) const {
  if (is_outdated(evidence_, board_, *facts.record())) return true;
  const auto& newest = *facts.newest();
  const auto* verdict = board_.verdict_on(newest.host, newest.entry->holder);
  return capacity_.settings().outdated_record_waits && is_active(newest.entry->phase) &&
         verdict != nullptr && verdict->unrecorded;
}

// nullopt: the guest waits for its next retry.
std::optional<Seeker> Scheduler::placement_request(GuestId guest, const GuestFacts& facts,
                                                   const std::vector<Candidate>& fit, Turn& turn) {
  const Claim& newest = *facts.newest();
  const auto& entry = *newest.entry;
  const auto attempt = attempts_.find(guest);
  if (attempt != attempts_.end() && turn.now.at < attempt->second.next) {
    waves_.waits_no_more(guest);  // it waits for the retry, not for its wave
    return std::nullopt;
  }
  auto request = capacity_.recovery_seeker(facts);
  for (std::size_t i = 0; i < evidence_.members().size(); ++i)
    if (attempt != attempts_.end() && attempt->second.silent.test(i))
      request.tried.push_back(evidence_.members()[i]);
  for (const auto* refusal : refusals_of(facts, !recovery_of(newest).is_zero()))
    request.tried.push_back(refusal->host);
  if (entry.anew == Anew::elsewhere && failed_in_this_boot(newest)) request.failed_on = newest.host;
  if (request.tried.empty() || returns_to_its_host(newest, request, turn.now.at)) return request;
  const auto& policy = capacity_.settings().policy;
  const auto untried = place_without(request.tried, request, fit, policy);
  if (untried.target != kNoHost || place_without({}, request, fit, policy).target == kNoHost)
    return request;
  // Every host that could take it has refused. Each round asks the earliest of them again.
  const bool all_tried = std::ranges::all_of(
      fit, [&](const Candidate& one) { return std::ranges::contains(request.tried, one.host); });
  const bool first = attempt == attempts_.end() || attempt->second.rounds == 0;
  back_off(guest, entry.name,
           all_tried ? "every fit host has refused it or not answered" : untried.why,
           recovery_of(newest), turn);
  if (first) return std::nullopt;
  request.tried = still_excluded(request, fit, policy);
  return request;
}

// For want of others, a guest that its live host has stopped starts there again, also during that
// host's maintenance.
bool Scheduler::returns_to_its_host(const Claim& newest, const Seeker& request, Instant now) const {
  return failed_in_this_boot(newest) && !std::ranges::contains(request.tried, newest.host) &&
         std::ranges::contains(capacity_.fit_hosts(now, true), newest.host, &Candidate::host);
}

// The same after a boot, for a guest that the shutdown of the domain has stopped. It needs room
// there, and the other hosts have had their chance. `apart` holds if it did before.
bool Scheduler::returns_after_boot(const Claim& newest, Seeker request, Instant now) const {
  const auto& entry = *newest.entry;
  const bool parked = (entry.phase == GuestPhase::yielded && entry.anew == Anew::anywhere) ||
                      (entry.phase == GuestPhase::refused && returned_.contains(entry.guest));
  const auto attempt = attempts_.find(entry.guest);
  if (!parked || attempt == attempts_.end() || attempt->second.rounds == 0 ||
      cold_start_.awaits_hosts(now) || board_.wishes_of(entry).rules != entry.rules)
    return false;
  request.tried.clear();
  const auto hosts = capacity_.candidates(now, true);
  request.rules.labels.clear();
  request.rules.avoid.clear();
  request.rules.apart_soft = request.rules.apart_soft || entry.broke_apart;
  for (const auto& one : hosts)
    if (one.host != newest.host) request.rules.avoid.push_back(one.host);
  return place({std::move(request)}, hosts, capacity_.settings().policy).front().target != kNoHost;
}

void Scheduler::assign(const std::vector<Seeker>& requests, const std::vector<Candidate>& fit,
                       Turn& turn) {
  const auto& guests = board_.guests();
  std::vector<Place> unplaced;
  for (auto chosen : place(requests, fit, capacity_.settings().policy)) {
    const auto& facts = guests.at(chosen.guest);
    const auto& old = *facts.newest();
    if (chosen.target == kNoHost &&
        returns_to_its_host(old, *std::ranges::find(requests, chosen.guest, &Seeker::guest),
                            turn.now.at)) {
      chosen.target = old.host;
      chosen.why = "no other host can take it, and it had room there until it failed";
    }
    if (chosen.target == kNoHost) {
      unplaced.push_back(std::move(chosen));
      continue;
    }
    if (assignments_.full()) break;  // the rest next round
    assign_one(chosen, turn);
  }
  // Last, so that the room of each host counts what this round has given it.
  for (auto& chosen : unplaced) {
    const auto& old = *guests.at(chosen.guest).newest();
    const auto& request = *std::ranges::find(requests, chosen.guest, &Seeker::guest);
    if (assignments_.full() || !returns_after_boot(old, request, turn.now.at)) {
      back_off(chosen.guest, old.entry->name, chosen.why, recovery_of(old), turn);
      continue;
    }
    chosen.target = old.host;
    chosen.why = "no other host can take it, and it ran there until it was stopped";
    returned_.insert(chosen.guest);
    assign_one(chosen, turn);
    if (assignments_.is_open(chosen.guest))
      attempts_.at(chosen.guest).next = turn.now.at + kPlacementLongPause;
  }
}

void Scheduler::assign_one(const Place& chosen, Turn& turn) {
  const auto& facts = board_.guests().at(chosen.guest);
  const auto& old = *facts.newest();
  RecoveryId recovery = recovery_of(old);
  if (held_back(*old.entry, chosen.target, recovery, turn)) return;
  const bool lost_on_arrival = recovery.is_zero() && is_sent(*old.entry);
  if (lost_on_arrival) recovery = RecoveryId{turn.random.bits()};
  auto assignment = assignments_.draft(chosen.guest, &facts, cause_of(board_, old));
  assignments_.set_target(assignment, chosen.target);
  const auto& record = *facts.record();
  assignment.from = record.host;
  assignment.from_incarnation = record.entry->holder;
  assignment.recovery = recovery;
  assignment.priority = board_.wishes_of(*old.entry).priority;
  waves_.begins(*old.entry, turn.now.at);
  if (!recovery.is_zero()) open_recoveries_.try_emplace(recovery, old.host);
  assignments_.add(assignment);
  // The former host may have been unable to report this. A later claim may be of the recovery that
  // a verdict on that host had begun before its yield.
  const auto is_of_recovery = [&](const Claim& claim) {
    return claim.entry->generation > old.entry->generation && claim.entry->recovery == recovery;
  };
  const bool is_retry = recovery.is_zero() ? facts.top != old.entry->generation
                                           : std::ranges::any_of(facts.claims, is_of_recovery);
  if (lost_on_arrival || (assignment.cause == Cause::yielded && !is_retry))
    turn.note(
        {Severity::notice, "decider", old.host, chosen.guest, recovery, Step::yielded,
         old.entry->name + " was yielded by " + host_text(old.host) + ": " + old.entry->reason,
         old.entry->since});
  turn.note({Severity::notice, "decider", chosen.target, chosen.guest, recovery, Step::assigned,
             old.entry->name + " to " + host_text(chosen.target) + ", generation " +
                 std::to_string(assignment.generation.value) + ": " + chosen.why});
}

void Scheduler::back_off(GuestId guest, const std::string& name, const std::string& why,
                         const RecoveryId& recovery, Turn& turn) {
  waves_.waits_no_more(guest);
  auto& attempt = attempts_[guest];
  ++attempt.rounds;
  attempt.next = turn.now.at + (attempt.rounds < kPlacementRounds ? attempt.rounds * kPlacementPause
                                                                  : kPlacementLongPause);
  const bool reported = attempt.exhausted() && attempt.why == why;
  attempt.why = why;
  attempt.recovery = recovery;
  attempt.silent.reset();
  if (reported) return;
  turn.note({Severity::error, "decider", kNoHost, guest, recovery, Step::unplaced,
             name + " has no place: " + why, WallTime{},
             attempt.rounds == 1 ? Event::guest_unplaced : Event::none});
}

// The guest has a place, but its start wave has not come.
bool Scheduler::held_back(const GuestEntry& entry, HostId target, const RecoveryId& recovery,
                          Turn& turn) {
  const auto wait = waves_.wait(entry, unmet_dependency(entry), turn.now.at,
                                cold_start_.hold(entry, target, turn.now.at));
  if (wait && wait->fresh)
    turn.note({Severity::notice, "decider", kNoHost, entry.guest, recovery, Step::waits,
               entry.name + " " + wait->why});
  return wait.has_value();
}

// A guest that this one starts after, that should run and is not up; nullptr: none.
const GuestEntry* Scheduler::unmet_dependency(const GuestEntry& entry) const {
  for (const auto& before : board_.wishes_of(entry).after) {
    const auto* newest = newest_claim(before);
    if (newest == nullptr || newest->entry->xml.empty() || newest->entry->wanted != Wanted::running)
      continue;
    const bool up = newest->entry->phase == GuestPhase::holding && newest->entry->up;
    if (!up || liveness_.ended(*newest)) return newest->entry;
  }
  return nullptr;
}

// The claim of a dead host that was migrating the guest, while the destination keeps its own.
const Claim* Scheduler::dead_migration_source(const GuestFacts& facts) const {
  for (const auto& claim : facts.claims)
    if (claim.entry->phase == GuestPhase::claimed_incoming && !liveness_.ended(claim))
      if (const auto* source = facts.comes_from(claim);
          source != nullptr && liveness_.ended(*source))
        return source;
  return nullptr;
}

// Its host relinquished it after a failure and has not booted since. After a boot its room there
// may be another guest's.
bool Scheduler::failed_in_this_boot(const Claim& newest) const {
  const auto& entry = *newest.entry;
  if (entry.phase != GuestPhase::yielded || entry.anew == Anew::no) return false;
  if (newest.host == evidence_.self()) return entry.holder == liveness_.own().incarnation;
  const auto* host = evidence_.find(newest.host);
  return host != nullptr && entry.holder == host->incarnation();
}

// A guest that was handed over belongs to the recovery of a destination that has died with it.
RecoveryId Scheduler::recovery_of(const Claim& claim) const {
  const Claim* last = &claim;
  if (is_sent(*claim.entry)) {
    const auto& way = *claim.entry->hand_over;
    for (const auto& other : board_.guests().at(claim.entry->guest).claims)
      if (other.host == way.other && other.entry->generation == way.generation) last = &other;
  }
  if (!is_active(last->entry->phase)) return claim.entry->recovery;
  if (const auto* fence = board_.fence_over(*last)) return fence->recovery;
  const auto* verdict = board_.verdict_on(last->host, last->entry->holder);
  return verdict != nullptr ? verdict->recovery : claim.entry->recovery;
}

// A recovery ends when none of its guests is left to assign and none of its assignments is open.
void Scheduler::close_recoveries(Turn& turn) {
  for (auto at = open_recoveries_.begin(); at != open_recoveries_.end();) {
    const auto& recovery = at->first;
    const auto& host = at->second;
    const auto& open = assignments_.all();
    const bool assigned = std::any_of(open.begin(), open.end(), [&](const Assignment& assignment) {
      return assignment.recovery == recovery;
    });
    const auto& verdicts = cell_.wanted().verdicts;
    const bool unread = std::any_of(verdicts.begin(), verdicts.end(), [&](const Verdict& verdict) {
      return verdict.recovery == recovery &&
             board_.verdict_on(host, verdict.incarnation) == nullptr;
    });
    if (assigned || unread || unfinished_.contains(recovery)) {
      ++at;
      continue;
    }
    const auto left = std::count_if(attempts_.begin(), attempts_.end(), [&](const auto& attempt) {
      return attempt.second.recovery == recovery;
    });
    turn.note({left == 0 ? Severity::notice : Severity::error, "decider", host, GuestId{}, recovery,
               Step::finished,
               left == 0 ? "every guest of " + host_text(host) + " is settled"
                         : "settled but for " + std::to_string(left) +
                               " guests that found no place; no more is tried"});
    at = open_recoveries_.erase(at);
  }
}

bool Scheduler::recovering() const {
  const auto restarts = [](const Assignment& assignment) { return is_recovery(assignment.cause); };
  const auto unread = [&](const Verdict& verdict) {
    return board_.verdict_on(verdict.host, verdict.incarnation) == nullptr;
  };
  const auto waits = [&](const auto& guest) {
    const auto attempt = attempts_.find(guest.first);
    return (attempt == attempts_.end() || attempt->second.rounds == 0) &&
           liveness_.needs_host(guest.second) && !awaits_person(guest.second);
  };
  return !cell_.wanted().disarmed && (std::ranges::any_of(assignments_.all(), restarts) ||
                                      std::ranges::any_of(cell_.wanted().verdicts, unread) ||
                                      std::ranges::any_of(board_.guests(), waits));
}

std::set<GuestId> Scheduler::unplaced(Instant now) {
  std::set<GuestId> guests;
  for (const auto& [guest, attempt] : attempts_) {
    if (attempt.rounds == 0 || assignments_.is_open(guest)) continue;
    const auto found = board_.guests().find(guest);
    if (found != board_.guests().end() && liveness_.needs_host(found->second) &&
        !delays_.writes_may_land(found->second, now))
      guests.insert(guest);
  }
  return guests;
}

std::vector<GuestId> Scheduler::unplaced_by_priority(Instant now) {
  std::set<std::pair<std::int32_t, GuestId>> ranked;
  for (const auto& guest : unplaced(now)) {
    // Another domain sees neither announcements nor fences.
    const auto& newest = *newest_claim(guest);
    if (board_.unrecorded_definition(guest) == nullptr && !is_only_fenced(board_, newest))
      ranked.emplace(-board_.wishes_of(*newest.entry).priority, guest);
  }
  std::vector<GuestId> guests;
  guests.reserve(ranked.size());
  for (const auto& [rank, guest] : ranked) guests.push_back(guest);
  return guests;
}

const Claim* Scheduler::newest_claim(GuestId guest) const {
  const auto found = board_.guests().find(guest);
  return found == board_.guests().end() ? nullptr : found->second.newest();
}

Instant Scheduler::next_deadline() const {
  auto next = std::min(waves_.next_deadline(), delays_.next_expiry().value_or(Instant::never()));
  for (const auto& [guest, attempt] : attempts_)
    if (awaits_retry(guest)) next = std::min(next, attempt.next);
  return next;
}

std::vector<Problem> Scheduler::problems(bool acting) const {
  const auto guest_text = [&](GuestId guest) {
    const auto* newest = newest_claim(guest);
    return newest == nullptr ? to_uuid(guest) : newest->entry->name;
  };
  std::vector<Problem> list;
  list.reserve(attempts_.size());
  for (const auto& [guest, attempt] : attempts_) {
    const auto facts = board_.guests().find(guest);
    if (attempt.why.empty() || facts == board_.guests().end()) continue;
    // A disarmed domain has no rounds, which forget a guest that has found a host.
    if (!acting && !liveness_.needs_host(facts->second)) continue;
    const auto* newest = facts->second.newest();
    const bool recovers = newest != nullptr && !recovery_of(*newest).is_zero();
    const auto refusals = refusals_text(facts->second, recovers);
    list.push_back(
        {refusals.empty() ? "guest-fits-nowhere"_problem : "guest-fits-nowhere/refused"_problem,
         about_guest(guest_text(guest)),
         {{"why", Phrase{attempt.why + refusals}}}});
  }
  for (const auto& [guest, facts] : board_.guests())
    if (acting && liveness_.needs_host(facts) && awaits_person(facts)) {
      const HostId last = facts.record()->host;
      if (is_outdated(evidence_, board_, *facts.record()))
        list.push_back({"guest-record-outdated/changed"_problem, {{last}, {guest_text(guest)}}});
      else
        list.push_back({"guest-record-outdated"_problem,
                        about_guest(guest_text(guest)),
                        {{"last_host", last}}});
    }
  if (acting && doubted_ != kNoHost)
    list.push_back({"guests-wait-for-host"_problem, {}, {{"other", doubted_}}});
  for (const auto& [guest, waiting] : waves_.waiting())
    if (!waiting.why.empty())
      list.push_back(
          {"guest-waits"_problem, about_guest(waiting.name), {{"why", Phrase{waiting.why}}}});
  if (const auto priority = delays_.given_way_to(); priority && acting)
    list.push_back({"guest-waits/priority"_problem, {}, {{"priority", *priority}}});
  if (acting && delays_.awaits_drain())
    list.push_back({"guest-waits/stall"_problem, {}, {{"late", delays_.late_writes()}}});
  return list;
}

}  // namespace wardom::core
