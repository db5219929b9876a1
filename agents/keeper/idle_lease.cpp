#include "agents/keeper/idle_lease.hpp"

#include "libha/core/model/no_lease.hpp"

namespace wardom::keeper {

IdleLease::IdleLease(Lease& lease, disk::Completions& completions, Actions actions)
    : lease_(lease), actions_(std::move(actions)), check_(completions) {
  if (lease_.idle()) gate_.drop();
}

IdleGate::Stamp IdleLease::mark(Slot& slot) const {
  if (gate_.says_idle() && slot.w_ms != 0) publish_no_lease(slot, NoLease::idle);
  return gate_.stamp();
}

// The lease is taken only right after an acknowledgement: a request that comes as an outage begins
// must not cost the host a reset.
void IdleLease::acknowledged(IdleGate::Stamp stamp, const Facts& facts, Instant now) {
  if (!lease_.in_window(now)) return check_.busy(now);
  if (gate_.acknowledged(stamp)) lease_.begin_idle(now);
  if (gate_.open())
    for (auto& [session, request] : std::exchange(deferred_, {}))
      actions_.carry_out(session, std::move(request));
  if (!facts.steady) return check_.busy(now);
  if (facts.empty && deferred_.empty() && lease_.published(now).w_ms != 0)
    check_.quiet(*facts.volume, facts.domain, facts.self, now);
  else
    check_.busy(now);
  if (gate_.open() && check_.idle()) {
    gate_.drop();
    actions_.beat_now();
  } else if (gate_.says_idle() && !check_.idle() && lease_.end_idle(now)) {
    gate_.take();
    actions_.beat_now();
  }
}

// A change of the guest list that needs no lease waits only so as not to overtake another.
bool IdleLease::defers(Session session, wire::DaemonMessage& request, Instant now) {
  const bool needs_lease = std::holds_alternative<wire::WriteRequest>(request) ||
                           std::holds_alternative<wire::ListStartRequest>(request);
  const bool lists = std::holds_alternative<wire::SettleStartRequest>(request) ||
                     std::holds_alternative<wire::UnlistRequest>(request);
  if (!needs_lease && !lists) return false;
  check_.busy(now);
  if (gate_.open()) return false;
  if (deferred_.empty()) {
    actions_.beat_now();
    if (!needs_lease) return false;
    deferred_since_ = now;
  }
  deferred_.emplace_back(session, std::move(request));
  return true;
}

void IdleLease::tick(std::optional<Session> connected, Duration timeout, Instant now) {
  const bool over = lease_.released() || lease_.rests();
  if (over) gate_.reset();
  if (!deferred_.empty() &&
      (over || deferred_.front().first != connected || now - deferred_since_ >= timeout))
    refuse_deferred();
}

void IdleLease::refuse_deferred() {
  const std::string why = "this host was idle, and cannot take its lease: no heartbeat is written";
  for (auto& [session, request] : std::exchange(deferred_, {})) {
    if (const auto* write = std::get_if<wire::WriteRequest>(&request))
      actions_.answer(session, wire::WriteAnswer{write->ticket, write->cell, false, {}, why});
    else if (const auto* start = std::get_if<wire::ListStartRequest>(&request))
      actions_.answer(session, wire::StartListedMessage{start->ticket, start->guest, false, why});
    else
      actions_.carry_out(session, std::move(request));
  }
}

}  // namespace wardom::keeper
