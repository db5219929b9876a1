// The decider's second half: from verdicts on the board to guests that run again (decider.hpp).
#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/decider/decider.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// What a guest gives way to may end without any word on the volume.
constexpr Duration kGivesWayFor = std::chrono::seconds{1};

// Why a guest whose newest entry this is needs a host.
Cause cause_of(const GuestEntry& entry) {
  if (is_active(entry.phase)) return Cause::verdict;
  return entry.phase == GuestPhase::yielded ? Cause::yielded : Cause::retry;
}

}  // namespace

// What found no place is looked at again at its time, unless it has one by now.
bool Decider::tries(GuestId guest) const {
  return open_assignment(guest) == nullptr && !waves_.waits(guest);
}

bool Decider::new_host_is_fit(Instant now) {
  MemberSet fit;
  for (const auto& one : capacity_.fit_hosts(now)) fit.set(evidence_.index_of(one.host));
  const bool grown = fit_ && (fit & ~*fit_).any();
  fit_ = fit;
  return grown;
}

// Something may have to be assigned, and the time has come to look.
bool Decider::look_due(Turn& turn) {
  if (!armed()) return work_;
  const auto now = turn.now.at;
  for (const auto& [guest, attempt] : attempts_)
    if (tries(guest) && now >= attempt.next) work_ = true;
  if (next_late_ && now >= *next_late_) {
    next_late_.reset();
    work_ = true;
  }
  if (waves_.due(now) || guard_.has_bid(cell_.wanted())) work_ = true;
  // A claim can end without an open assignment: one that came after the withdrawal is refused.
  if (looked_ != board_.revision()) {
    looked_ = board_.revision();
    for (const auto& [guest, facts] : board_.guests())
      work_ = work_ || (open_assignment(guest) == nullptr && lost(facts));
  }
  if (!attempts_.empty() && new_host_is_fit(now)) {
    for (auto& [guest, attempt] : attempts_) attempt = {0, now, attempt.why, attempt.recovery, {}};
    work_ = true;
  }
  return work_;
}

// What is decided next follows from the board alone. Assignments are made only on cells that were
// read after the newest decision was acknowledged, so that a dead host's last writes, and claims
// made under decisions that no longer stand, are seen.
void Decider::reconcile(Turn& turn) {
  if (liveness_.poll_daemon_epochs(turn.now.at)) work_ = true;
  if (!cell_.settled()) return;
  for (const auto& assignment : cell_.wanted().assignments) {
    if (!evidence_.has(assignment.target)) continue;
    const auto& seen = board_.table(assignment.target).sequence;
    const auto& newest = evidence_.of(assignment.target).beats.newest;
    if (newest && newest->table_sequence > seen) board_.want_table(assignment.target);
  }
  if (retire_settled(turn)) return;
  if (!reconcile_since_ && look_due(turn)) {
    work_ = false;
    reconcile_since_ = turn.now.at;
    board_.want_all();
  }
  if (!reconcile_since_ || !board_.read_since(*reconcile_since_)) return;
  reconcile_since_.reset();
  if (!board_.unknown_cell().empty()) {
    work_ = true;  // fail closed, and look again
    return;
  }
  answer_requests(turn);
  forget_wishes();
  if (!armed()) return guard_.offer(cell_, {}, false, turn);
  look_at_starts();
  const auto fit = capacity_.candidates(turn.now.at);
  const auto seeking = seekers(fit, turn);
  if (!seeking.empty()) assign(seeking, fit, turn);
  offer_unplaced(turn);
  close_recoveries(turn);
}

// Nobody here has it, nothing of it is under way, and it is wanted.
bool Decider::free_here(GuestId guest, Instant now) {
  const auto found = board_.guests().find(guest);
  return open_assignment(guest) == nullptr && found != board_.guests().end() &&
         lost(found->second) && !writes_may_land(found->second, now);
}

// What found no place here may have one in the domain that guards this one.
void Decider::offer_unplaced(Turn& turn) {
  if (guard_.guardian() == DomainId{}) return;
  std::vector<std::pair<std::int32_t, GuestId>> unplaced;
  for (const auto& [guest, attempt] : attempts_) {
    if (attempt.rounds == 0 || !free_here(guest, turn.now.at)) continue;
    const auto& entry = *board_.guests().at(guest).newest()->entry;
    unplaced.emplace_back(-board_.wishes_of(entry).priority, guest);
  }
  std::sort(unplaced.begin(), unplaced.end());
  std::vector<GuestId> offered;
  for (const auto& [priority, guest] : unplaced) offered.push_back(guest);
  guard_.offer(cell_, std::move(offered), knows_all(cell_.wanted().version), turn);
}

// A recovery ends when nothing of it is left to assign and nothing assigned is open.
void Decider::close_recoveries(Turn& turn) {
  for (auto at = open_recoveries_.begin(); at != open_recoveries_.end();) {
    const auto& recovery = at->first;
    const auto& victim = at->second;
    const auto& open = cell_.wanted().assignments;
    const bool going = std::any_of(open.begin(), open.end(), [&](const Assignment& assignment) {
      return assignment.recovery == recovery;
    });
    const auto& said = cell_.wanted().verdicts;
    const bool unread = std::any_of(said.begin(), said.end(), [&](const Verdict& verdict) {
      return verdict.recovery == recovery &&
             board_.verdict_on(victim, verdict.incarnation) == nullptr;
    });
    if (going || unread || waiting_.contains(recovery)) {
      ++at;
      continue;
    }
    const auto left = std::count_if(attempts_.begin(), attempts_.end(), [&](const auto& attempt) {
      return attempt.second.recovery == recovery;
    });
    turn.note({left == 0 ? Severity::notice : Severity::error, "decider", victim, {}, recovery,
               Step::finished,
               left == 0 ? "every guest of " + host_text(victim) + " is settled"
                         : "settled but for " + std::to_string(left) +
                               " guests that found no place; no more is tried"});
    at = open_recoveries_.erase(at);
  }
}

// Neither claimed nor refused, and it will not be, or not soon. Withdrawing is safe at any time: a
// claim that comes later finds that its assignment no longer stands, and one that came before is
// seen by the read that follows the withdrawal.
bool Decider::unanswered(const Assignment& assignment, Instant now) {
  const std::pair fresh{assignment.generation, now};
  auto& since = open_since_.try_emplace(assignment.guest, fresh).first->second;
  if (since.first != assignment.generation) since = fresh;
  if (!present(assignment.target, assignment.target_incarnation, assignment.target_epoch))
    return true;
  return now - since.second >= kClaimPatience;
}

// Drops assignments whose target has answered on the volume, is proved dead, or does not answer.
bool Decider::retire_settled(Turn& turn) {
  const auto& guests = board_.guests();
  std::vector<Assignment> open;
  for (const auto& assignment : cell_.wanted().assignments) {
    const auto found = guests.find(assignment.guest);
    const GuestEntry* entry = nullptr;
    if (found != guests.end())
      for (const auto& claim : found->second.claims)
        if (claim.host == assignment.target && claim.entry->generation >= assignment.generation)
          entry = claim.entry;
    const bool dead =
        board_.verdict_on(assignment.target, assignment.target_incarnation) != nullptr;
    const bool answered = entry != nullptr && (entry->phase == GuestPhase::holding ||
                                               entry->phase == GuestPhase::refused ||
                                               entry->phase == GuestPhase::yielded);
    if (entry != nullptr) open_since_.erase(assignment.guest);
    // Who was to hand it over lives no more: it is recovered.
    const auto* ended = board_.verdict_on(assignment.from, assignment.from_incarnation);
    const bool orphaned = assignment.cause == Cause::migrate && ended != nullptr;
    const bool silent =
        !dead && entry == nullptr && (orphaned || unanswered(assignment, turn.now.at));
    const bool handed_back =
        entry != nullptr && liveness_.handed_back(Claim{assignment.target, entry});
    if (!dead && !answered && !silent && !handed_back) {
      open.push_back(assignment);
      continue;
    }
    if (silent) {
      if (evidence_.has(assignment.target) && !orphaned)
        attempts_[assignment.guest].silent.set(evidence_.index_of(assignment.target));
      turn.note({Severity::warning, "decider", assignment.target, assignment.guest,
                 assignment.recovery, Step::withdrawn,
                 host_text(assignment.target) + " did not claim it: withdrawn"});
    }
    if (handed_back)
      turn.note({Severity::warning, "decider", assignment.target, assignment.guest,
                 assignment.recovery, Step::withdrawn,
                 "the wardomd of " + host_text(assignment.target) +
                     " claimed it, and was gone before it started it: withdrawn"});
    if (answered && entry->phase == GuestPhase::refused)
      turn.note({Severity::warning, "decider", assignment.target, assignment.guest,
                 assignment.recovery, Step::refused,
                 entry->name + ": " + host_text(assignment.target) + " refused: " + entry->reason});
  }
  if (open.size() == cell_.wanted().assignments.size()) return false;
  cell_.change().assignments = std::move(open);
  std::erase_if(open_since_,
                [&](const auto& since) { return open_assignment(since.first) == nullptr; });
  work_ = true;
  return true;
}

// How long a write that the dead had issued may still be on its way through the storage.
Duration Decider::late_writes_after(Proof proof) const {
  switch (proof) {
    case Proof::power_off: return me_.late_writes_after_off;
    case Proof::released:  // its own I/O was drained before it said so; see drained_until()
    case Proof::none:
    case Proof::lease_expired:
    case Proof::rebooted:
    case Proof::operator_word: break;
  }
  return me_.late_writes;
}

// A released host has waited out L_late by itself. But where the storage stood still for all, it
// has kept what it had: then L_late begins when it answers again.
Instant Decider::drained_until(Instant now) const {
  return evidence_.written_since().value_or(now) + late_wait(me_.late_writes);
}

bool Decider::writes_may_land(const GuestFacts& facts, Instant now) {
  bool wait = false;
  for (const auto& claim : facts.claims) {
    if (!is_active(claim.entry->phase)) continue;
    const auto* verdict = board_.verdict_on(claim.host, claim.entry->holder);
    if (verdict == nullptr) continue;
    // A verdict on a later boot covers this one, but says nothing of how this one ended.
    const bool own = verdict->incarnation == claim.entry->holder;
    const bool released = own && verdict->proof == Proof::released;
    const auto late = own ? late_writes_after(verdict->proof)
                          : std::max(me_.late_writes, me_.late_writes_after_off);
    const auto until =
        released ? drained_until(now)
                 : late_until_.try_emplace({claim.host, claim.entry->holder}, now + late_wait(late))
                       .first->second;
    if (now >= until) continue;
    next_late_ = next_late_ ? std::min(*next_late_, until) : until;
    wait = true;
  }
  return wait;
}

// Who was handing it over live, and is dead: its destination has not given it up yet.
const Claim* Decider::stranded(const GuestFacts& facts) const {
  for (const auto& claim : facts.claims)
    if (claim.entry->phase == GuestPhase::claimed_incoming && !over(claim))
      if (const auto* source = facts.comes_from(claim); source != nullptr && over(*source))
        return source;
  return nullptr;
}

RecoveryId Decider::recovery_of(const Claim& claim) const {
  const auto* verdict = is_active(claim.entry->phase)
                            ? board_.verdict_on(claim.host, claim.entry->holder)
                            : nullptr;
  return verdict != nullptr ? verdict->recovery : claim.entry->recovery;
}

void Decider::back_off(GuestId guest, const std::string& name, const std::string& why,
                       const RecoveryId& recovery, Turn& turn) {
  waves_.waits_no_more(guest);
  auto& attempt = attempts_[guest];
  ++attempt.rounds;
  attempt.next = turn.now.at + (attempt.rounds < kPlacementRounds
                                    ? attempt.rounds * kPlacementPause
                                    : kPlacementLongPause);
  const bool told = attempt.over() && attempt.why == why;
  attempt.why = why;
  attempt.recovery = recovery;
  attempt.silent.reset();
  if (told) return;
  turn.note({Severity::error, "decider", {}, guest, recovery, Step::unplaced,
             name + " has no place: " + why,
             {}, attempt.rounds == 1 ? Event::guest_unplaced : Event::none});
}

// Its host gave it up, and has not booted since: after that its room may be another guest's.
bool Decider::failed_in_this_boot(const Claim& newest) const {
  const auto& entry = *newest.entry;
  if (entry.phase != GuestPhase::yielded || entry.anew == Anew::no) return false;
  if (newest.host == evidence_.self()) return entry.holder == me_.incarnation;
  const auto* host = evidence_.find(newest.host);
  return host != nullptr && entry.holder == host->incarnation();
}

// The guest as one in search of a host; nullopt: it needs none, or not now.
std::optional<Seeker> Decider::seeker(GuestId guest, const GuestFacts& facts,
                                      const std::vector<Candidate>& fit, Turn& turn) {
  const Claim& newest = *facts.newest();
  const auto& entry = *newest.entry;
  const auto attempt = attempts_.find(guest);
  if (attempt != attempts_.end() && turn.now.at < attempt->second.next) {
    waves_.waits_no_more(guest);  // it is its next round that it waits for
    return std::nullopt;
  }
  auto seeker = seeker_of(entry, board_.wishes_of(entry));
  if (const auto& home = entry.home; home.host != kNoHost) {
    const auto& word = board_.table(home.host).record.maintenance;
    if (word && !word->on && word->since == home.since)
      seeker.rules.prefer.insert(seeker.rules.prefer.begin(), home.host);
  }
  const Claim* last_refusal = nullptr;
  for (const auto& claim : facts.claims) {
    if (claim.entry->phase != GuestPhase::refused) seeker.previous.push_back(claim.host);
    if (claim.entry->phase != GuestPhase::refused || claim.entry->generation < recorded_by(entry))
      continue;
    seeker.tried.push_back(claim.host);
    if (last_refusal == nullptr || claim.entry->generation > last_refusal->entry->generation)
      last_refusal = &claim;
  }
  for (std::size_t i = 0; i < evidence_.members().size(); ++i)
    if (attempt != attempts_.end() && attempt->second.silent.test(i))
      seeker.tried.push_back(evidence_.members()[i]);
  if (entry.anew == Anew::elsewhere && failed_in_this_boot(newest))
    seeker.failed_on = newest.host;
  const bool exhausted =
      !fit.empty() && std::all_of(fit.begin(), fit.end(), [&](const Candidate& candidate) {
        return std::find(seeker.tried.begin(), seeker.tried.end(), candidate.host) !=
               seeker.tried.end();
      });
  if (!exhausted) return seeker;
  // Every fit host has refused: all may be asked again, one in each round.
  const bool first = attempt == attempts_.end() || attempt->second.rounds == 0;
  back_off(guest, entry.name, "every fit host has refused it or not answered", recovery_of(newest),
           turn);
  if (first) return std::nullopt;
  seeker.tried.clear();
  if (fit.size() > 1 && last_refusal != nullptr) seeker.tried.push_back(last_refusal->host);
  return seeker;
}

// The boot that holds it is silent, and time alone will prove that it is over.
bool Decider::proof_is_coming(const Claim& claim, Instant now) const {
  const auto* host = evidence_.find(claim.host);
  if (host == nullptr || over(claim)) return false;
  const auto& boot = claim.entry->holder;
  if (boot == host->incarnation() &&
      host->slot_fresh(now, evidence_.timing(), evidence_.read_horizon()))
    return false;
  const auto proof = proof_about(evidence_, claim.host, boot, now);
  return proof.stands() || proof.lease_expires;
}

// After an outage of everything the hosts' last boots are proved over one by one, as the hosts come
// back (doc/decisions/0030). The highest priority of the guests that still wait for that.
std::optional<std::int32_t> Decider::priority_to_come(Instant now) {
  std::optional<std::int32_t> highest;
  const auto cold_start = 2 * (lease_silence(evidence_.timing()) + me_.late_writes);
  if (now - evidence_.written_since().value_or(now) >= cold_start) return highest;
  for (const auto& [guest, facts] : board_.guests()) {
    if (!kept_running_by_wardom(facts)) continue;
    const Claim& newest = *facts.newest();
    const auto priority = board_.wishes_of(*newest.entry).priority;
    if (priority > highest &&
        (owned(facts) ? proof_is_coming(newest, now) : writes_may_land(facts, now)))
      highest = priority;
  }
  return highest;
}

// Only after the proofs that such an outage leaves: nobody has seen the power go.
bool Decider::gives_way(const Claim& newest, std::optional<std::int32_t> to_come, Instant now) {
  const auto* verdict = board_.verdict_on(newest.host, newest.entry->holder);
  if (board_.wishes_of(*newest.entry).priority >= to_come || verdict == nullptr ||
      (verdict->proof != Proof::lease_expired && verdict->proof != Proof::rebooted))
    return false;
  given_way_to_ = to_come;
  next_late_ = std::min(next_late_.value_or(Instant::never()), now + kGivesWayFor);
  return true;
}

// The guests that are wanted running and that no living host owns.
std::vector<Seeker> Decider::seekers(const std::vector<Candidate>& fit, Turn& turn) {
  std::vector<Seeker> seeking;
  std::set<GuestId> without_owner;
  waiting_.clear();
  given_way_to_.reset();
  const auto to_come = priority_to_come(turn.now.at);
  for (const auto& [guest, facts] : board_.guests()) {
    if (open_assignment(guest) != nullptr) {
      without_owner.insert(guest);
      continue;
    }
    if (!lost(facts)) {
      // Whoever asks for it does not wait anew for what its dead host had under way.
      if (!owned(facts)) writes_may_land(facts, turn.now.at);
      if (const auto* source = stranded(facts)) waiting_.insert(recovery_of(*source));
      continue;
    }
    const Claim* newest = facts.newest();
    without_owner.insert(guest);
    const bool late =
        writes_may_land(facts, turn.now.at) || gives_way(*newest, to_come, turn.now.at);
    if (!late)
      if (auto one = seeker(guest, facts, fit, turn)) seeking.push_back(std::move(*one));
    const auto attempt = attempts_.find(guest);
    if (late && next_late_ && attempt != attempts_.end())  // there is nothing to be tried before
      attempt->second.next = std::max(attempt->second.next, *next_late_);
    if (late || attempt == attempts_.end() || !attempt->second.over())
      waiting_.insert(recovery_of(*newest));
  }
  std::erase_if(attempts_,
                [&](const auto& attempt) { return !without_owner.contains(attempt.first); });
  std::vector<GuestId> waits_no_more;
  for (const auto& [guest, waiting] : waves_.waiting())
    if (!without_owner.contains(guest)) waits_no_more.push_back(guest);
  for (const auto& guest : waits_no_more) waves_.forget(guest);
  return seeking;
}

// A guest that this one is to start after, and that is wanted up, and is not; nullptr: none.
const GuestEntry* Decider::awaited(const GuestEntry& entry) const {
  const auto& guests = board_.guests();
  for (const auto& before : board_.wishes_of(entry).after) {
    const auto found = guests.find(before);
    const auto* newest = found == guests.end() ? nullptr : found->second.newest();
    if (newest == nullptr || newest->entry->xml.empty() ||
        newest->entry->wanted != Wanted::running)
      continue;
    const bool up = newest->entry->phase == GuestPhase::holding && newest->entry->up;
    if (!up || over(*newest)) return newest->entry;
  }
  return nullptr;
}

// It has a place, and does not start yet.
bool Decider::held_back(const GuestEntry& entry, const RecoveryId& recovery, Turn& turn) {
  const auto wait = waves_.wait(entry, awaited(entry), turn.now.at);
  if (wait && wait->fresh)
    turn.note({Severity::notice, "decider", {}, entry.guest, recovery, Step::waits,
               entry.name + " " + wait->why});
  return wait.has_value();
}

// Those that were on their way to a host, and are up, or have ended on it.
void Decider::look_at_starts() {
  const auto& guests = board_.guests();
  const auto settled = [&](GuestId guest) {
    if (open_assignment(guest) != nullptr) return false;
    const auto found = guests.find(guest);
    const auto* newest = found == guests.end() ? nullptr : found->second.newest();
    return newest == nullptr || newest->entry->phase != GuestPhase::holding || newest->entry->up ||
           over(*newest);
  };
  for (const auto& guest : waves_.starting())
    if (settled(guest)) waves_.settled(guest);
}

// Its newest boot, and that one's daemon.
void Decider::name_target(Assignment& assignment, HostId target) const {
  const bool self = target == evidence_.self();
  const auto& newest = evidence_.of(target).beats.newest;
  assignment.target = target;
  assignment.target_incarnation = self ? me_.incarnation : newest->incarnation;
  assignment.target_epoch = self ? me_.epoch : newest->epoch;
}

void Decider::assign(const std::vector<Seeker>& seeking, const std::vector<Candidate>& fit,
                     Turn& turn) {
  const auto& guests = board_.guests();
  const auto is_fit = [&](HostId host) {  // or would be, but for its maintenance
    const auto all = capacity_.fit_hosts(turn.now.at, true);
    return std::any_of(all.begin(), all.end(),
                       [&](const Candidate& one) { return one.host == host; });
  };
  for (auto chosen : place(seeking, fit, capacity_.settings().policy)) {
    const auto& facts = guests.at(chosen.guest);
    const auto& old = *facts.newest();
    if (chosen.target == kNoHost && failed_in_this_boot(old) && is_fit(old.host)) {
      chosen.target = old.host;
      chosen.why = "no other host can take it, and it had room there until it failed";
    }
    const RecoveryId recovery = recovery_of(old);
    if (chosen.target == kNoHost) {
      back_off(chosen.guest, old.entry->name, chosen.why, recovery, turn);
      continue;
    }
    if (cell_.wanted().assignments.size() >= kMaxAssignments) break;  // the rest next round
    if (held_back(*old.entry, recovery, turn)) continue;
    auto assignment = new_assignment(chosen.guest, &facts, cause_of(*old.entry));
    name_target(assignment, chosen.target);
    const auto& record = *facts.record();
    assignment.from = record.host;
    assignment.from_incarnation = record.entry->holder;
    assignment.recovery = recovery;
    assignment.priority = board_.wishes_of(*old.entry).priority;
    waves_.begins(*old.entry, turn.now.at);
    if (!recovery.is_zero()) open_recoveries_.try_emplace(recovery, old.host);
    given_[assignment.guest] = assignment.generation;
    cell_.change().assignments.push_back(assignment);
    // Its host may have had nobody to tell.
    if (assignment.cause == Cause::yielded && facts.top == old.entry->generation)
      turn.note({Severity::notice, "decider", old.host, chosen.guest, recovery, Step::yielded,
                 old.entry->name + " was yielded by " + host_text(old.host) + ": " +
                     old.entry->reason,
                 old.entry->since});
    turn.note({Severity::notice, "decider", chosen.target, chosen.guest, recovery, Step::assigned,
               old.entry->name + " to " + host_text(chosen.target) + ", generation " +
                   std::to_string(assignment.generation.value) + ": " + chosen.why});
  }
}

// Its holder asks for it; nobody else has a claim on it.
void Decider::answer_move(const PleaseAssign& please, const GuestFacts* facts, Turn& turn) {
  if (facts == nullptr || !evidence_.has(please.to) || please.to == please.from) return;
  const bool sole = std::all_of(facts->claims.begin(), facts->claims.end(), [&](const Claim& one) {
    const auto& entry = *one.entry;
    const bool holder = one.host == please.from && entry.holder == please.incarnation &&
                        entry.phase == GuestPhase::holding && !entry.parting && !entry.hand_over;
    return holder || over(one);
  });
  const auto fit = capacity_.fit_hosts(turn.now.at);
  const bool there = std::any_of(fit.begin(), fit.end(),
                                 [&](const Candidate& one) { return one.host == please.to; });
  if (!sole || !owned(*facts) || !there) return;
  auto assignment = new_assignment(please.guest, facts, Cause::migrate);
  name_target(assignment, please.to);
  assignment.from = please.from;
  assignment.from_incarnation = please.incarnation;
  assignment.priority = please.priority;
  given_[assignment.guest] = assignment.generation;
  cell_.change().assignments.push_back(assignment);
  turn.note({Severity::info, "decider", please.to, please.guest, {}, {},
             "assigned to go live from " + host_text(please.from) + " to " +
                 host_text(please.to)});
}

namespace {
bool heard(HostState state) {
  return state == HostState::alive || state == HostState::mgmt_lost ||
         state == HostState::storage_lost;
}
}  // namespace

void Decider::answer_requests(Turn& turn) {
  const auto& guests = board_.guests();
  for (const auto& please : std::exchange(requests_, {})) {
    if (open_assignment(please.guest) != nullptr || !evidence_.has(please.from) ||
        !board_.in_directory(please.from))
      continue;
    if (!present(please.from, please.incarnation, please.epoch)) continue;
    if (please.start && please.from != evidence_.self()) {
      const bool dead = condemned(please.from);
      if (!heard(judge(evidence_, please.from, dead, volume_ok_, turn.now.at).state))
        continue;  // it stands apart, and starts nothing
    }
    if (cell_.wanted().assignments.size() >= kMaxAssignments) return;
    const auto found = guests.find(please.guest);
    const GuestFacts* facts = found == guests.end() ? nullptr : &found->second;
    if (please.to != kNoHost) {
      answer_move(please, facts, turn);
      continue;
    }
    if (facts != nullptr && owned(*facts)) continue;  // the asking host sees it, and says so
    if (facts != nullptr && writes_may_land(*facts, turn.now.at)) continue;  // it asks again
    auto assignment =
        new_assignment(please.guest, facts, please.start ? Cause::start : Cause::protect);
    assignment.target = please.from;
    assignment.target_incarnation = please.incarnation;
    assignment.target_epoch = please.epoch;
    assignment.from = please.from;
    assignment.from_incarnation = please.incarnation;
    const auto* before = please.start && facts != nullptr ? facts->record() : nullptr;
    if (before != nullptr) {  // whose last word on the guest may not be read yet
      assignment.from = before->host;
      assignment.from_incarnation = before->entry->holder;
    }
    assignment.priority = please.priority;
    given_[assignment.guest] = assignment.generation;
    cell_.change().assignments.push_back(assignment);
    // It is brought home: nothing here tells of it any more but that it went to another domain.
    std::erase_if(cell_.change().ceded,
                  [&](const CededGuest& one) { return one.guest == please.guest; });
    turn.note({Severity::info, "decider", please.from, please.guest, {}, {},
               (please.start ? "assigned, to be started, to " : "assigned for protection to ") +
                   host_text(please.from)});
  }
}

}  // namespace wardom::core
