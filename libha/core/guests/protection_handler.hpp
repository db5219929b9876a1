// Handles `guest protect` and `guest unprotect` on this host. A request is answered once its
// outcome is stored on the volume, or when its time is over.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/guests/claim_requests.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class ProtectionHandler {
 public:
  ProtectionHandler(Board& board, OwnTable& table, const LocalGuests& guests,
                    ClaimRequests& requests, Starter& starter)
      : board_(board), table_(table), guests_(guests), requests_(requests), starter_(starter) {}

  // `decider`: the owner of the domain lock, or kNoHost.
  void on_protect(const Protect& protect, HostId decider, Turn& turn);
  void on_unprotect(const Unprotect& unprotect, bool has_decider, Turn& turn);
  // Fails the unprotect requests that have waited too long for the other hosts' cells.
  void expire(Turn& turn);
  // Carries out those for which all cells have been read.
  void tick(Turn& turn);
  void on_table_written(Turn& turn);
  // The table was loaded again, so changes that were not acknowledged may be lost.
  void fail_unwritten(const std::string& why, Turn& turn);
  void on_lease_ended(Turn& turn);

  bool awaits_reads() const { return !unread_.empty(); }
  Instant next_deadline() const;

 private:
  struct Unwritten {
    Ticket request;
    std::uint64_t revision;  // of the own table that carries the change
  };
  struct Unread {
    Unprotect request;
    Instant since;  // all cells must be read by reads issued from here on
  };

  HostId host_of_newer_record(const GuestEntry& offered) const;
  void update_protection(const Protect& protect);
  void end_protection(const Unprotect& unprotect, Turn& turn);
  bool may_be_taken_over(const GuestEntry& own, bool has_decider) const;
  bool has_gone_elsewhere(GuestId guest) const;

  Board& board_;
  OwnTable& table_;
  const LocalGuests& guests_;
  ClaimRequests& requests_;
  Starter& starter_;
  std::vector<Unwritten> unwritten_;
  std::vector<Unread> unread_;
};

}  // namespace wardom::core
