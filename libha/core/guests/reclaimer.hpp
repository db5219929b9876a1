// Protects again the guests that were off when an earlier boot of this host, or its lease, ended,
// and that have gone nowhere else since. Nobody could start them otherwise.
#pragma once

#include "libha/core/guests/claim_requests.hpp"
#include "libha/core/guests/input_revisions.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class Reclaimer {
 public:
  Reclaimer(const Board& board, const OwnTable& table, const LocalGuests& guests,
            ClaimRequests& requests, const Starter& starter)
      : board_(board), table_(table), guests_(guests), requests_(requests), starter_(starter) {}

  // Requests a batch of such guests, unless the machine shuts down.
  void tick(bool machine_stops, Turn& turn);
  Instant next_deadline() const;

 private:
  bool is_unowned(const GuestEntry& own) const;

  const Board& board_;
  const OwnTable& table_;
  const LocalGuests& guests_;
  ClaimRequests& requests_;
  const Starter& starter_;
  InputRevisions scanned_;
  bool found_any_{false};  // in the last scan, so another one follows
  Instant next_scan_{};
};

}  // namespace wardom::core
