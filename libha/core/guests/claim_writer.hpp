// Composes the entry of a claim and writes it, and later its outcome, into the own table. Starter
// decides when. Keeps no state.
#pragma once

#include <optional>
#include <string>

#include "libha/core/guests/claim_requests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class ClaimWriter {
 public:
  ClaimWriter(const Board& board, OwnTable& table) : board_(board), table_(table) {}

  // Drafts for write(), one for each cause of an assignment. A draft with a reason is a refusal.
  // nullopt: the table with the guest's record is not read yet, or cannot be.
  std::optional<GuestEntry> draft_recovery(GuestId guest) const;
  static GuestEntry draft_protection(GuestId guest, const ClaimRequest* request);
  GuestEntry draft_start(GuestId guest, const ClaimRequest* request) const;
  static GuestEntry draft_migration(const Claim& source);

  // Replaces the guest's entry. false: it is a refusal, and nothing is claimed.
  bool write(const Assignment& assignment, GuestEntry claim, Turn& turn);
  // Takes the definition from the previous owner's entry, which may be newer than the one that was
  // known when the claim was written, or from its announcement. Records a doubt that remains.
  void refresh_definition(const Assignment& assignment, const GuestFacts& facts, Turn& turn);
  // Takes definition and policy from the source of a migration: they may have changed on the way.
  void adopt_source_record(const GuestEntry& source);
  // Reports a delay once: to the log and the timeline, and in the claim for every host's `status`.
  void report_delay(GuestId guest, Step step, const std::string& what, Turn& turn);
  // Ends the claim as `holding` or `refused`. false: the table has no entry of the guest.
  bool conclude(GuestId guest, GuestPhase phase, const std::string& reason, Turn& turn);
  // Once all cells are read: the claim takes over where the guest's record has its disks.
  void refresh_local_disks(GuestId guest, Cause cause);

 private:
  LocalDisks recorded_local_disks(GuestId guest) const;
  GuestEntry newest_record(const GuestEntry& read) const;
  void take_announced(GuestEntry& record) const;
  const GuestEntry* startable_record(GuestId guest) const;

  const Board& board_;
  OwnTable& table_;
};

}  // namespace wardom::core
