// Follows the decider's ruling on this host: says in its health record that all its guests are to
// leave, that the busiest one is, or that they are to come home. Evacuator moves them.
#pragma once

#include <optional>
#include <set>

#include "libha/core/guests/idle_guests.hpp"
#include "libha/core/guests/migration_queue.hpp"
#include "libha/core/guests/own_health.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

inline constexpr unsigned kMaxShedGuests = 3;  // until the host has been healthy again

class HealthResponse {
 public:
  HealthResponse(const OwnTable& table, OwnHealth& health, const MigrationQueue& queue,
                 const IdleGuests& idle)
      : table_(table), health_(health), queue_(queue), idle_(idle) {}

  void tick(Turn& turn);

 private:
  void send_away(HealthEvacuation& evacuation, EvacuationPhase phase, Now now);
  void shed(HealthEvacuation& evacuation, Turn& turn);
  const GuestLoad* busiest_guest() const;
  void call_home(HealthEvacuation& evacuation, Turn& turn);
  Duration rest_before_return() const;

  const OwnTable& table_;
  OwnHealth& health_;
  const MigrationQueue& queue_;
  const IdleGuests idle_;
  WallTime cleared_;  // as last seen
  std::optional<Instant> well_since_;
  std::optional<Instant> called_home_;
  unsigned relapses_{0};  // in a row, each within a day of calling the guests home
  std::optional<Instant> shed_at_;
  std::set<GuestId> shed_guests_;
};

}  // namespace wardom::core
