#include "libha/core/decider/assign_requests.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/migration/across_domains.hpp"

namespace wardom::core {

bool AssignRequests::waits_for_budget(const PleaseAssign& request, Instant now) {
  if (request.to == kNoHost || !admissible(request, now) || admission_.admits(request, now))
    return false;
  admission_.remember(request, now);
  return true;
}

bool AssignRequests::enqueue(const PleaseAssign& request) {
  if (queue_.size() >= kMaxAssignRequests) return false;
  queue_.push_back(request);
  return true;
}

void AssignRequests::answer_all(Turn& turn,
                                const std::function<bool(const PleaseAssign&)>& allows) {
  const auto& guests = board_.guests();
  const auto now = turn.now.at;
  std::vector<std::pair<PleaseAssign, const GuestFacts*>> migrations;
  for (const auto& request : std::exchange(queue_, {})) {
    if (!admissible(request, now)) continue;
    if (assignments_.full()) return;
    const auto found = guests.find(request.guest);
    const GuestFacts* facts = found == guests.end() ? nullptr : &found->second;
    if (request.to == kNoHost) {
      answer_start_or_protect(request, facts, turn);
    } else if (may_migrate(request, facts, now)) {
      admission_.remember(request, now);
      migrations.emplace_back(request, facts);
    } else {
      admission_.forget(request.guest);
    }
  }
  // Each of them has its rank by now.
  for (const auto& [request, facts] : migrations)
    if (!assignments_.is_open(request.guest) && !assignments_.full() &&
        admission_.admits(request, now) && (!allows || allows(request)))
      answer_migration(request, facts, turn);
}

bool AssignRequests::admissible(const PleaseAssign& request, Instant now) const {
  if (assignments_.is_open(request.guest) || !evidence_.has(request.from) ||
      !board_.in_directory(request.from))
    return false;
  if (!liveness_.is_current(request.from, request.incarnation, request.epoch)) return false;
  if (!request.start || request.from == evidence_.self()) return true;
  // An isolated host starts nothing.
  const auto state = liveness_.judgement(request.from, now).state;
  return state == HostState::alive || state == HostState::mgmt_lost ||
         state == HostState::storage_lost;
}

// The requester holds the guest, no other host has a claim on it, and the target is fit.
bool AssignRequests::may_migrate(const PleaseAssign& request, const GuestFacts* facts,
                                 Instant now) const {
  if (facts == nullptr || request.to == request.from) return false;
  const bool sole = std::all_of(facts->claims.begin(), facts->claims.end(), [&](const Claim& one) {
    const auto& entry = *one.entry;
    const bool holder = one.host == request.from && entry.holder == request.incarnation &&
                        entry.phase == GuestPhase::holding && !entry.parting && !entry.hand_over;
    return holder || liveness_.ended(one);
  });
  if (!sole || !liveness_.owned(*facts)) return false;
  if (evidence_.has(request.to))
    return std::ranges::contains(capacity_.fit_hosts(now), request.to, &Candidate::host);
  // Whether that is fit is for its own decider to say.
  const auto& mine = cell_.wanted();
  const auto domain = others_.domain_of(request.to);
  return domain && mine.ceded.size() < kMaxCeded &&
         why_stays_in_domain(*facts->newest()->entry, {}, mine.level).empty() &&
         !unsettled_origin(mine, request.guest, *domain);
}

void AssignRequests::answer_migration(const PleaseAssign& request, const GuestFacts* facts,
                                      Turn& turn) {
  admission_.forget(request.guest);
  auto assignment = assignments_.draft(request.guest, facts, Cause::migrate);
  assignment.target = request.to;
  if (evidence_.has(request.to)) assignments_.set_target(assignment, request.to);
  assignment.from = request.from;
  assignment.from_incarnation = request.incarnation;
  assignment.priority = request.priority;
  assignment.link = request.link;
  assignments_.add(assignment);
  turn.note(
      {Severity::info, "decider", request.to, request.guest, RecoveryId{}, Step::none,
       "assigned to go live from " + host_text(request.from) + " to " + host_text(request.to)});
}

void AssignRequests::answer_start_or_protect(const PleaseAssign& request, const GuestFacts* facts,
                                             Turn& turn) {
  if (facts != nullptr && liveness_.owned(*facts)) return;  // the requester sees and reports that
  if (facts != nullptr && delays_.writes_may_land(*facts, turn.now.at)) return;  // it retries
  auto assignment =
      assignments_.draft(request.guest, facts, request.start ? Cause::start : Cause::protect);
  assignment.target = request.from;
  assignment.target_incarnation = request.incarnation;
  assignment.target_epoch = request.epoch;
  assignment.from = request.from;
  assignment.from_incarnation = request.incarnation;
  const auto* before = request.start && facts != nullptr ? facts->record() : nullptr;
  if (before != nullptr) {  // the target may not have read that host's last record yet
    assignment.from = before->host;
    assignment.from_incarnation = before->entry->holder;
  }
  assignment.priority = request.priority;
  assignments_.add(assignment);
  // If it was ceded to another domain, it returns now: drop that record.
  std::erase_if(cell_.change().ceded,
                [&](const CededGuest& one) { return one.guest == request.guest; });
  turn.note({Severity::info, "decider", request.from, request.guest, RecoveryId{}, Step::none,
             (request.start ? "assigned, to be started, to " : "assigned for protection to ") +
                 host_text(request.from)});
}

}  // namespace wardom::core
