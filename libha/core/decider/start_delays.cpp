#include "libha/core/decider/start_delays.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/detect/majority.hpp"
#include "libha/core/detect/proofs.hpp"
#include "libha/core/detect/write_delay.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// The reason to give way can end without any write to the volume, so it is checked again.
constexpr Duration kGiveWayRecheck = std::chrono::seconds{1};
// The host that an operator has chosen asks for the guest within this time, unless it fails.
constexpr Duration kOperatorStartTimeout = std::chrono::seconds{10};

}  // namespace

void StartDelays::on_ready(const VolumeReady& ready) { late_writes_ = ready.late_writes; }

Instant StartDelays::last_write_by(const Claim& claim, const Verdict& verdict, Instant now) {
  const auto& boot = claim.entry->holder;
  // A verdict on a later boot covers this one, but says nothing of how this one ended.
  const auto proof = verdict.incarnation == boot ? verdict.proof : Proof::none;
  const auto drained = stall_drained_at(evidence_, late_writes_);
  // A released host has waited out L_late itself.
  if (proof == Proof::released) {
    if (drained > now) awaits_drain_ = true;
    return drained.value_or(now + late_wait(late_writes_));
  }
  const auto late = write_delay(evidence_, claim.host, boot, proof, late_writes_);
  const auto until = late_until_.try_emplace({claim.host, boot}, now + late_wait(late)).first;
  if (drained > std::max(until->second, now)) awaits_drain_ = true;
  return std::max(until->second, drained.value_or(until->second));
}

bool StartDelays::writes_may_land(const GuestFacts& facts, Instant now) {
  bool wait = false;
  for (const auto& claim : facts.claims) {
    if (!is_active(claim.entry->phase)) continue;
    const auto* verdict = board_.verdict_on(claim.host, claim.entry->holder);
    if (verdict == nullptr) continue;
    const auto until = last_write_by(claim, *verdict, now);
    if (now >= until) continue;
    next_expiry_ = next_expiry_ ? std::min(*next_expiry_, until) : until;
    wait = true;
  }
  return wait;
}

// The boot that holds the guest is silent, and time alone will prove it dead.
bool StartDelays::proof_is_coming(const Claim& claim, Instant now) const {
  const auto* host = evidence_.find(claim.host);
  if (host == nullptr || liveness_.ended(claim)) return false;
  const auto& boot = claim.entry->holder;
  if (boot == host->incarnation() &&
      host->slot_fresh(now, evidence_.timing(), evidence_.read_horizon()))
    return false;
  const auto proof = proof_about(evidence_, claim.host, boot, now);
  return proof.stands() || proof.lease_expires;
}

// After a total outage the hosts' last boots are proved dead one by one, as the hosts come back
// (decision 0030). Returns the highest priority among the guests that still wait for that.
std::optional<std::int32_t> StartDelays::highest_pending_priority(Instant now) {
  std::optional<std::int32_t> highest;
  const auto cold_start =
      2 * (lease_silence(evidence_.timing()) + late_writes_) + longest_majority_delay(evidence_);
  if (now - evidence_.written_since().value_or(now) >= cold_start) return highest;
  for (const auto& [guest, facts] : board_.guests()) {
    if (!kept_running_by_wardom(facts)) continue;
    const Claim& newest = *facts.newest();
    const auto priority = board_.wishes_of(*newest.entry).priority;
    if (priority > highest &&
        (liveness_.owned(facts) ? proof_is_coming(newest, now) : writes_may_land(facts, now)))
      highest = priority;
  }
  return highest;
}

void StartDelays::begin_round(Instant now) {
  given_way_to_.reset();
  awaits_drain_ = false;
  pending_priority_ = highest_pending_priority(now);
}

// Only after the proofs that a total outage leaves, when nobody has seen the power go off.
bool StartDelays::gives_way(const Claim& newest, Instant now) {
  const auto* verdict = board_.verdict_on(newest.host, newest.entry->holder);
  if (board_.wishes_of(*newest.entry).priority >= pending_priority_ || verdict == nullptr)
    return false;
  const auto* host = evidence_.find(newest.host);
  const bool unwatched =
      verdict->proof == Proof::power_off && host != nullptr && !host->last_life();
  if (verdict->proof != Proof::lease_expired && verdict->proof != Proof::rebooted && !unwatched)
    return false;
  given_way_to_ = pending_priority_;
  next_expiry_ = std::min(next_expiry_.value_or(Instant::never()), now + kGiveWayRecheck);
  return true;
}

// Only an operator's start or retry yields a guest that should run without a recovery.
bool StartDelays::awaits_operator(const GuestEntry& newest, Instant now) {
  if (newest.phase != GuestPhase::yielded || newest.anew != Anew::anywhere ||
      !newest.recovery.is_zero())
    return false;
  auto& [generation, until] = operator_starts_[newest.guest];
  if (std::exchange(generation, newest.generation) != newest.generation)
    until = now + kOperatorStartTimeout;
  if (now >= until) return false;
  next_expiry_ = std::min(next_expiry_.value_or(Instant::never()), until);
  return true;
}

bool StartDelays::take_expired(Instant now) {
  if (!next_expiry_ || now < *next_expiry_) return false;
  next_expiry_.reset();
  return true;
}

}  // namespace wardom::core
