// Resumes guests that a failed pre-copy migration has left paused at their source. libvirt tries
// that once, and fails while the QEMU at the destination holds the lock of an image. That QEMU is
// killed once the offer is withdrawn, and the refusal there says whether a person has run it.
//
// Only after a job of Wardom's: after somebody else's, the guest may have run at its
// destination. A guest that may have is left paused, and named as a problem.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "libha/core/guests/foreign_targets.hpp"
#include "libha/core/guests/idle_guests.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class SourceResumer {
 public:
  SourceResumer(Board& board, const OwnTable& table, const LocalGuests& guests,
                ForeignTargets& foreign, IdleGuests idle)
      : board_(board), table_(table), guests_(guests), foreign_(foreign), idle_(idle) {}

  void begin(GuestId guest, const HandOver& offer, Instant now) {
    paused_[guest] = {offer, std::nullopt, now};
  }
  void tick(Turn& turn);
  void on_guest(const GuestSeen& seen);
  void on_done(const ActDone& done, Instant now);
  void on_libvirt_disconnected();

  Instant next_deadline() const;
  void add_problems(std::vector<Problem>& list) const;

 private:
  struct Attempt {
    HandOver offer;
    std::optional<Ticket> asked;
    Instant next;
  };

  enum class Copy : std::uint8_t { may_exist, gone, ran };

  Copy copy_at_target(GuestId guest, const HandOver& offer) const;
  // false: the guest must not be resumed any more.
  bool advance(GuestId guest, Attempt& attempt, Turn& turn);

  Board& board_;
  const OwnTable& table_;
  const LocalGuests& guests_;
  ForeignTargets& foreign_;
  const IdleGuests idle_;
  std::map<GuestId, Attempt> paused_;
};

}  // namespace wardom::core
