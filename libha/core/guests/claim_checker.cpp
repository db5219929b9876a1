#include "libha/core/guests/claim_checker.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::core {
namespace {

bool same_assignment(const Assignment& a, const Assignment& b) {
  return a.guest == b.guest && a.generation == b.generation && a.target == b.target &&
         a.target_incarnation == b.target_incarnation && a.target_epoch == b.target_epoch;
}

}  // namespace

bool ClaimChecker::has_changed_since(const std::string& xml, GuestId guest) const {
  if (const auto* unrecorded = board_.unrecorded_definition(guest)) return unrecorded->xml != xml;
  // This host's own record has given way to its claim.
  const auto* record = find_record(board_, guest);
  return record != nullptr && record->host != table_.self() && !xml.empty() &&
         !record->entry->xml.empty() && record->entry->xml != xml;
}

std::string ClaimChecker::objection(const Assignment& assignment) const {
  const auto* facts = find_guest_facts(board_, assignment.guest);
  if (facts == nullptr) return "its claim is not on the volume";
  const Assignment* standing = nullptr;
  for (const auto& one : facts->standing)
    if (same_assignment(*one.assignment, assignment)) standing = one.assignment;
  if (standing == nullptr) return "the assignment no longer stands under the highest version";
  for (const auto& claim : facts->claims) {
    if (claim.host == table_.self() && table_.is_mine(*claim.entry)) continue;
    if (!is_active(claim.entry->phase)) continue;
    const bool offers =
        assignment.cause == Cause::migrate &&
        offer(*facts, claim.host, claim.entry->generation, assignment.generation).claim == &claim;
    if (offers && claim.host == assignment.from) continue;
    const bool ended = std::ranges::any_of(standing->ended, [&](const Assignment::Ended& e) {
      return e.host == claim.host && e.incarnation == claim.entry->holder &&
             e.generation == claim.entry->generation;
    });
    if (!ended)
      return host_text(claim.host) + " has a claim of generation " +
             std::to_string(claim.entry->generation.value) + " that nothing has ended";
  }
  const HostId writer = unfenced_writer(board_, assignment.guest);
  return writer == kNoHost ? "" : not_barred_text(writer);
}

std::string ClaimChecker::fence_objection(const Assignment& assignment) const {
  if (assignment.cause != Cause::fenced) return {};
  const auto* own = table_.find(assignment.guest);
  const auto* fence = board_.fence_on(assignment.from);
  if (own != nullptr && fence != nullptr && need::is_within(own->needs, *fence)) return {};
  return not_barred_text(assignment.from);
}

std::string ClaimChecker::outdated_objection(const Claim& record) const {
  const auto& name = record.entry->name;
  return "it was changed on " + host_text(record.host) + " while that could not be recorded; " +
         (record.host == table_.self() ? "" : "boot that host and start its wardomd, or ") +
         (record.entry->manager == Manager::wardom
              ? "run `wardomctl guest stop " + name + " --force` and check its definition"
              : "name its current disks in the resource's XML file, `virsh define` that, and run "
                "`wardomctl guest protect " +
                    name + "` and then `guest unprotect`");
}

MigrationOffer ClaimChecker::offer(const GuestFacts& facts, HostId source, Generation held_by,
                                   Generation claimed_by) const {
  for (const auto& claim : facts.claims) {
    if (claim.host != source || claim.entry->generation != held_by) continue;
    const auto& hand_over = claim.entry->hand_over;
    const bool here =
        hand_over && hand_over->other == table_.self() && hand_over->generation == claimed_by;
    if (here && claim.entry->phase == GuestPhase::yielded && hand_over->done)
      return {MigrationOffer::State::sent, &claim};
    const auto* member = evidence_.find(claim.host);
    const bool rebooted =
        member != nullptr && member->incarnation().number > claim.entry->holder.number;
    const bool dead = rebooted || holder_is_dead(board_, claim);
    if (here && claim.entry->phase == GuestPhase::holding && !dead)
      return {MigrationOffer::State::open, &claim};
  }
  return {MigrationOffer::State::none, nullptr};
}

const Claim* ClaimChecker::open_offer(const Assignment& assignment) const {
  const auto* facts = find_guest_facts(board_, assignment.guest);
  if (facts == nullptr) return nullptr;
  for (const auto& claim : facts->claims) {
    if (claim.host != assignment.from || claim.entry->holder != assignment.from_incarnation)
      continue;
    const auto found = offer(*facts, claim.host, claim.entry->generation, assignment.generation);
    const auto awaited =
        board_.has(claim.host) ? MigrationOffer::State::open : MigrationOffer::State::sent;
    if (found.state == awaited) return found.claim;
  }
  return nullptr;
}

}  // namespace wardom::core
