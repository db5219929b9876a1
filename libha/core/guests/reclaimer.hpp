// Protects again the guests that were off when an earlier boot of this host, or its lease, ended,
// and that have gone nowhere else since. `virsh start` could not start them otherwise.
// Those of an earlier boot are yielded first, so that they need not wait for a verdict on it
// (decision 0041).
#pragma once

#include <map>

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
  Reclaimer(const Board& board, OwnTable& table, const LocalGuests& guests, ClaimRequests& requests,
            const Starter& starter, const GuestRecorder& recorder)
      : board_(board),
        table_(table),
        guests_(guests),
        requests_(requests),
        starter_(starter),
        recorder_(recorder) {}

  // Requests a batch of such guests, unless the machine shuts down.
  void tick(bool machine_stops, Turn& turn);
  // Requests this guest out of turn, if it is such a one. true: it is this host's again soon, and a
  // command has to wait for that, since libvirt may have a newer definition or saved memory.
  bool reclaim_now(GuestId guest, Turn& turn);
  // Another host is about to start the guest.
  void leave_alone(GuestId guest, Instant until) { left_alone_[guest] = until; }
  Instant next_deadline() const;

 private:
  void yield_earlier_boots(Turn& turn);
  void request(const GuestEntry& own, Turn& turn);
  bool was_last_here(const GuestEntry& own) const;
  bool is_unowned(const GuestEntry& own) const;
  bool is_off_here(const GuestEntry& own) const;

  const Board& board_;
  OwnTable& table_;
  const LocalGuests& guests_;
  ClaimRequests& requests_;
  const Starter& starter_;
  const GuestRecorder& recorder_;
  InputRevisions scanned_;
  bool machine_stops_{false};
  bool found_any_{false};  // in the last scan, so another one follows
  Instant next_scan_{};
  Instant next_yield_{Instant::never()};
  std::map<GuestId, Instant> left_alone_;
};

}  // namespace wardom::core
