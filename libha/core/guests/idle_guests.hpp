// Which held guests have nothing in progress. Whatever acts on a guest of its own accord, such as a
// failure response or an evacuation, takes only these. Keeps no state.
#pragma once

#include "libha/core/guests/claim_requests.hpp"
#include "libha/core/guests/migrator.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/starter.hpp"

namespace wardom::core {

class IdleGuests {
 public:
  IdleGuests(const OwnTable& table, const ClaimRequests& requests, const Starter& starter,
             const Migrator& migrator)
      : table_(table), requests_(requests), starter_(starter), migrator_(migrator) {}

  // This host holds it, and it is not being requested, started, stopped or migrated.
  bool is_idle(const GuestEntry& own) const;
  // It is idle, and it is for Wardom to keep it running.
  bool is_supervised(const GuestEntry& own) const;

 private:
  const OwnTable& table_;
  const ClaimRequests& requests_;
  const Starter& starter_;
  const Migrator& migrator_;
};

}  // namespace wardom::core
