// Why a guest of a dead host must not start yet: writes of that host may still reach the storage
// (L_late), or guests of a higher priority are about to be recovered. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "libha/core/detect/liveness.hpp"

namespace wardom::core {

class StartDelays {
 public:
  StartDelays(const Evidence& evidence, const Board& board, const Liveness& liveness)
      : evidence_(evidence), board_(board), liveness_(liveness) {}

  void on_ready(const VolumeReady& ready);
  // The wait for a dead boot's writes begins with the first call that finds its verdict.
  bool writes_may_land(const GuestFacts& facts, Instant now);
  // Begins a placement round: finds the highest priority that still waits for proof or for L_late.
  void begin_round(Instant now);
  // The guest with this newest claim waits for guests of that priority.
  bool gives_way(const Claim& newest, Instant now);
  // It was yielded for an operator, and is left to the host of that command for a while.
  bool awaits_operator(const GuestEntry& newest, Instant now);
  // true once when the earliest delay has ended.
  bool take_expired(Instant now);

  std::optional<Instant> next_expiry() const { return next_expiry_; }
  // The priority to which guests gave way in the last round.
  std::optional<std::int32_t> given_way_to() const { return given_way_to_; }
  // A guest waits only because the volume has not been written for L_late without a stall.
  bool awaits_drain() const { return awaits_drain_; }
  Duration late_writes() const { return late_writes_; }

 private:
  Instant last_write_by(const Claim& claim, const Verdict& verdict, Instant now);
  bool proof_is_coming(const Claim& claim, Instant now) const;
  std::optional<std::int32_t> highest_pending_priority(Instant now);

  const Evidence& evidence_;
  const Board& board_;
  const Liveness& liveness_;
  Duration late_writes_{VolumeReady{}.late_writes};               // L_late
  std::map<std::pair<HostId, Incarnation>, Instant> late_until_;  // of boots that a verdict covers
  std::map<GuestId, std::pair<Generation, Instant>> operator_starts_;  // awaited until then
  std::optional<Instant> next_expiry_;
  std::optional<std::int32_t> pending_priority_;  // as of this round
  std::optional<std::int32_t> given_way_to_;
  bool awaits_drain_{false};
};

}  // namespace wardom::core
