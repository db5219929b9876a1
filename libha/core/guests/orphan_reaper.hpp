// Kills what this host may not run, because a verdict names it or the guest is another host's, and
// removes what such a guest has left here: its definition and its entry.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "libha/core/guests/guest_recorder.hpp"
#include "libha/core/guests/input_revisions.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class OrphanReaper {
 public:
  OrphanReaper(const Board& board, OwnTable& table, const LocalGuests& guests,
               GuestRecorder& recorder, const Starter& starter, const IncomingCopies& copies)
      : board_(board),
        table_(table),
        guests_(guests),
        recorder_(recorder),
        starter_(starter),
        copies_(copies) {}

  // First checks for a verdict on this host, and resumes the recorder once that is known.
  void tick(Turn& turn);
  void on_done(const ActDone& done);
  void on_libvirt_connected();

  Instant next_deadline() const { return next_retry_; }
  void add_problems(std::vector<Problem>& list) const;

 private:
  void check_guest(GuestId guest, const Claim& newest, Turn& turn);
  void check_owned(const GuestEntry& own, const Claim& newest, Turn& turn);
  void kill(GuestId guest, const std::string& name, const std::string& why, Turn& turn);
  void remove_definition(const GuestSeen& seen, const Claim& owner, Turn& turn);
  void drop_void_entries();
  void drop_tombstones();
  bool may_act(GuestId guest, Instant now) const;

  const Board& board_;
  OwnTable& table_;
  const LocalGuests& guests_;
  GuestRecorder& recorder_;
  const Starter& starter_;
  const IncomingCopies& copies_;
  std::map<GuestId, Instant> retry_at_;  // of the kills and removals that were ordered
  std::set<GuestId> unremovable_;        // libvirt has refused to remove their definitions
  InputRevisions scanned_;
  Instant next_retry_{Instant::never()};
};

}  // namespace wardom::core
