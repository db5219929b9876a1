// Records in the own table what happens to its guests outside Wardom: starts and intended stops,
// changed definitions, and that a guest is up.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "libha/core/guests/definition_copies.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/failures.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class GuestRecorder {
 public:
  GuestRecorder(const Board& board, OwnTable& table, const LocalGuests& guests,
                const FailurePolicy& policy)
      : board_(board), table_(table), guests_(guests), policy_(policy) {}

  // Updates GuestEntry::wanted from the guest's state.
  void record_state(const GuestSeen& seen, Turn& turn);
  void record_definition(const GuestDefinition& definition, Turn& turn);
  // Takes the result of a check of needs, which counts only for the definition that was checked.
  void record_checked_needs(const GuestDefinition& definition);
  void record_up(const GuestUp& up);
  void on_libvirt_disconnected() { copies_.on_libvirt_disconnected(); }
  // The definitions in the own table that are newer than the stored ones.
  std::vector<UnrecordedDefinition> unrecorded() const;
  // Of a guest that was last on this host: libvirt's definition is older than the record, or may
  // be.
  bool has_stale_copy(GuestId guest) const;
  // The same, if the record has a revision to tell by. The guest is then not held again.
  bool is_copy_rejected(const GuestEntry& own) const;
  // Such a copy without a mark is a person's own file, or a backup from before the protection.
  bool has_doubtful_copy(GuestId guest) const;
  void add_problems(std::vector<Problem>& list) const;
  // This daemon has read a definition that differed from the record.
  bool has_seen_change(GuestId guest) const { return changes_.contains(guest); }
  // All that libvirt has is known, and stored.
  bool has_recorded_all() const;

  // A definition brings no event if it changes while the guest is not held, or while libvirt or
  // this daemon is away. So it is read after each of these, and the guest is not yielded meanwhile.
  void read_definition(GuestId guest) { unread_[guest].reset(); }
  void read_all_definitions() { reads_all_ = true; }
  bool awaits_definition(GuestId guest) const;
  // libvirt answers, and the guest's definition has been read. Until then it may be a backup.
  bool knows_copy(GuestId guest) const { return guests_.responsive() && !awaits_definition(guest); }
  void tick(Turn& turn);
  void on_described(const ActDone& done, Instant now);
  Instant next_deadline() const;

  // Once the table is loaded, a stop cannot be interpreted until it is known whether a verdict
  // names this host. No state is recorded until the decisions have been read after `now`.
  void suspend(Instant now) { suspended_since_ = now; }
  bool suspended() const { return suspended_since_.has_value(); }
  bool can_resume() const;
  // Records the state of all guests, and again the definitions that the loaded table lacks.
  void resume(Turn& turn);

 private:
  void record_copy(const GuestEntry& own, Turn& turn);
  bool settle_copy(GuestId guest, Turn& turn);
  void replace_stale_copy(const GuestEntry& own, Turn& turn);
  void adopt_edit(const GuestEntry& refusal, Turn& turn);
  bool is_stale(const GuestEntry& own) const;
  const UnrecordedDefinition* last_change(const GuestEntry& own) const;
  void write_definition(const UnrecordedDefinition& change);

  const Board& board_;
  OwnTable& table_;
  const LocalGuests& guests_;
  const FailurePolicy policy_;
  std::optional<Instant> suspended_since_;
  // The last change of each held guest. Loading the table drops what was not written, and libvirt
  // does not report it again.
  std::map<GuestId, UnrecordedDefinition> changes_;
  DefinitionCopies copies_;
  std::set<GuestId> unsettled_;  // their copies are new, and may have to be adopted or replaced
  std::set<GuestId> replaced_;   // their stale copies, until the next edit
  bool reads_all_{false};
  std::map<GuestId, std::optional<Ticket>> unread_;  // with the call that is under way
  Instant next_read_{};
};

}  // namespace wardom::core
