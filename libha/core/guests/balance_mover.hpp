// Queues the moves of the decider's round that leave this host, withdraws those that wait when they
// are not to be made any more, and records in the own table those that it gives up.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "libha/core/balance/survey.hpp"
#include "libha/core/guests/idle_guests.hpp"
#include "libha/core/guests/migration_queue.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class BalanceMover {
 public:
  BalanceMover(const BalanceSurvey& survey, OwnTable& table, MigrationQueue& queue,
               const IdleGuests& idle)
      : survey_(survey), table_(table), queue_(queue), idle_(idle) {}

  void set_clock(const LocalClock& clock) { survey_.set_clock(clock); }
  // Before the queue's tick, so that no move begins that is to be withdrawn.
  void tick(Turn& turn);
  void on_migration_failed(const FailedEvacuation& failed);

 private:
  const RecordedMove* find_move(GuestId guest, std::uint64_t round) const;
  bool is_abandoned(const RecordedMove& recorded) const;
  std::string why_not(const BalanceMove& move, Now now) const;
  void take_up(const RecordedMove& recorded, Turn& turn);
  void abandon(AbandonedMove move);

  BalanceSurvey survey_;
  OwnTable& table_;
  MigrationQueue& queue_;
  const IdleGuests idle_;
  std::map<GuestId, std::uint64_t> taken_;  // the round of each move that was queued
};

}  // namespace wardom::core
