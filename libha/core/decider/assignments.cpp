#include "libha/core/decider/assignments.hpp"

#include <algorithm>

#include "libha/core/base/fourth_level.hpp"
#include "libha/core/base/host_text.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/unrecorded.hpp"

namespace wardom::core {

void Assignments::on_takeover() {
  for (const auto& assignment : all()) {
    auto& issued = issued_[assignment.guest];  // this decider may withdraw it
    issued = std::max(issued, assignment.generation);
  }
  unanswered_since_.clear();
}

Assignment Assignments::draft(GuestId guest, const GuestFacts* facts, Cause cause) const {
  Assignment assignment;
  assignment.guest = guest;
  assignment.generation = facts != nullptr ? facts->top.next() : Generation{1};
  if (const auto issued = issued_.find(guest); issued != issued_.end())
    assignment.generation = std::max(assignment.generation, issued->second.next());
  assignment.version = cell_.wanted().version;
  assignment.cause = cause;
  if (facts == nullptr) return assignment;
  for (const auto& claim : facts->claims)
    if (is_active(claim.entry->phase) && liveness_.ended(claim))
      assignment.ended.push_back({claim.host, claim.entry->holder, claim.entry->generation});
  if (cause != Cause::migrate && cell_.wanted().level >= kFourthLevel &&
      board_.unrecorded_definition(guest) != nullptr)
    assignment.announced = stamp_of(*board_.announced(guest));
  return assignment;
}

void Assignments::set_target(Assignment& assignment, HostId target) const {
  const bool self = target == evidence_.self();
  const auto& newest = evidence_.of(target).beats.newest;
  assignment.target = target;
  assignment.target_incarnation = self ? liveness_.own().incarnation : newest->incarnation;
  assignment.target_epoch = self ? liveness_.own().epoch : newest->epoch;
}

void Assignments::add(const Assignment& assignment) {
  issued_[assignment.guest] = assignment.generation;
  cell_.change().assignments.push_back(assignment);
}

void Assignments::request_tables() {
  for (const auto& assignment : all()) {
    if (!evidence_.has(assignment.target)) continue;
    const auto& seen = board_.table(assignment.target).sequence;
    const auto& newest = evidence_.of(assignment.target).beats.newest;
    if (newest && newest->table_sequence > seen) board_.want_table(assignment.target);
  }
}

// Neither claimed nor refused, and no answer is to be expected soon. Withdrawing is always safe: a
// later claim finds its assignment gone, and an earlier one is seen by the read that follows the
// withdrawal.
bool Assignments::unanswered(const Assignment& assignment, Instant now) {
  const std::pair fresh{assignment.generation, now};
  auto& since = unanswered_since_.try_emplace(assignment.guest, fresh).first->second;
  if (since.first != assignment.generation) since = fresh;
  if (!liveness_.is_current(assignment.target, assignment.target_incarnation,
                            assignment.target_epoch))
    return true;
  return now - since.second >= kClaimTimeout;
}

// From another domain. It holds the guest as a claim would: a person could resume it.
bool Assignments::has_copy_for(const Assignment& assignment) const {
  const auto* copy = open_copy(board_.table(assignment.target).record, assignment.guest);
  return assignment.cause == Cause::migrate && evidence_.has(assignment.target) &&
         copy != nullptr && copy->holder == assignment.target_incarnation;
}

// A copy outlasts a restart of wardomd.
void Assignments::follow_target(Assignment& assignment) const {
  const auto follow = [&](const Incarnation& incarnation, DaemonEpoch epoch) {
    if (incarnation == assignment.target_incarnation)
      assignment.target_epoch = std::max(assignment.target_epoch, epoch);
  };
  if (assignment.target == evidence_.self())
    return follow(liveness_.own().incarnation, liveness_.own().epoch);
  const auto& seen = evidence_.of(assignment.target);
  if (seen.beats.newest) follow(seen.beats.newest->incarnation, seen.beats.newest->epoch);
  if (seen.disk.slot) follow(seen.disk.incarnation, seen.disk.slot->daemon_epoch);
}

Assignments::Retired Assignments::retire(Turn& turn) {
  Retired retired;
  const auto& guests = board_.guests();
  std::vector<Assignment> open;
  for (const auto& assignment : all()) {
    if (assignment.leaves_domain()) {  // OutgoingMigrations ends it
      open.push_back(assignment);
      continue;
    }
    const auto found = guests.find(assignment.guest);
    const GuestEntry* entry = nullptr;
    if (found != guests.end())
      for (const auto& claim : found->second.claims)
        if (claim.host == assignment.target && claim.entry->generation >= assignment.generation)
          entry = claim.entry;
    const bool fenced =
        entry != nullptr
            ? board_.fence_over({assignment.target, entry}) != nullptr
            : board_.decided_fence(assignment.target, assignment.target_incarnation) != nullptr;
    const bool dead =
        fenced || board_.verdict_on(assignment.target, assignment.target_incarnation) != nullptr;
    const bool answered = entry != nullptr && (entry->phase == GuestPhase::holding ||
                                               entry->phase == GuestPhase::refused ||
                                               entry->phase == GuestPhase::yielded);
    if (entry != nullptr) unanswered_since_.erase(assignment.guest);
    // The source of the migration is dead: the guest is recovered instead.
    const bool orphaned =
        assignment.cause == Cause::migrate &&
        (board_.verdict_on(assignment.from, assignment.from_incarnation) != nullptr ||
         board_.decided_fence(assignment.from, assignment.from_incarnation) != nullptr);
    if (!dead && entry == nullptr && has_copy_for(assignment)) {
      unanswered_since_.erase(assignment.guest);
      follow_target(open.emplace_back(assignment));
      continue;
    }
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
        retired.unclaimed.emplace_back(assignment.guest, assignment.target);
      turn.note({Severity::warning, "decider", assignment.target, assignment.guest,
                 assignment.recovery, Step::withdrawn,
                 host_text(assignment.target) + " did not claim it: withdrawn" +
                     (assignment.announced
                          ? "; it may lack the newest definition, which Corosync's ring carries"
                          : "")});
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
  if (open == all()) return retired;
  cell_.change().assignments = std::move(open);
  std::erase_if(unanswered_since_, [&](const auto& since) { return !is_open(since.first); });
  retired.any = true;
  return retired;
}

bool Assignments::is_open(GuestId guest) const {
  return std::any_of(all().begin(), all().end(),
                     [&](const Assignment& one) { return one.guest == guest; });
}

bool Assignments::any_to(HostId target) const {
  return std::any_of(all().begin(), all().end(),
                     [&](const Assignment& one) { return one.target == target; });
}

Instant Assignments::next_deadline() const {
  auto next = Instant::never();
  for (const auto& [guest, since] : unanswered_since_)
    next = std::min(next, since.second + kClaimTimeout);
  return next;
}

}  // namespace wardom::core
