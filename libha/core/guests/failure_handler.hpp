// Responds to guests that fail on this live host: resumes them, restarts them, or leaves them.
//
// For a restart Stopper kills and yields the guest, and the decider gives it a host, this one or
// another. So a restart is a start like any other.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/core/guests/hang_detector.hpp"
#include "libha/core/guests/idle_guests.hpp"
#include "libha/core/guests/input_revisions.hpp"
#include "libha/core/guests/late_writes.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/stall_handler.hpp"
#include "libha/core/guests/stopper.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/failures.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {

class FailureHandler {
 public:
  FailureHandler(const Board& board, const Capacity& capacity, OwnTable& table,
                 const LocalGuests& guests, const LateWrites& late_writes, Stopper& stopper,
                 const IdleGuests& idle, const FailurePolicy& policy)
      : board_(board),
        capacity_(capacity),
        table_(table),
        guests_(guests),
        late_writes_(late_writes),
        stopper_(stopper),
        idle_(idle),
        policy_(policy),
        hangs_(table, policy),
        stalls_(capacity, table, guests, late_writes, stopper, idle, policy) {}

  void tick(Turn& turn);
  void on_probed(const GuestProbed& probed, Now now) {
    if (hangs_.on_probed(probed, now)) stopper_.on_life_sign(probed.guest);
  }
  // true: it was the answer to a resume that this class has ordered.
  bool on_resume_done(const ActDone& done, Turn& turn);
  void on_libvirt_disconnected();
  void on_table_reset();

  Instant next_deadline() const;
  // The guests that are off or paused, though they should run.
  void add_problems(std::vector<Problem>& list) const;

 private:
  // A guest that has failed, or that has not run for long since.
  struct Watched {
    std::optional<Failure> failure;  // none: it runs
    Instant since;
    Instant respond_at;
    std::optional<Ticket> resuming;
    bool left{false};         // as it is
    Instant retried_until{};  // a resume while its stores answered counts as tried
    Instant reconnects_by{};  // to a store that has stalled; no resume counts before
    bool out_of_space{false};
    // A failure whose response has to wait is reported when it is seen.
    bool reported() const { return respond_at > since; }
  };

  void check_guest(const GuestEntry& own, Turn& turn);
  Instant response_time(const GuestEntry& own, std::optional<Failure> failure, Instant now) const;
  void respond(const GuestEntry& own, Watched& watched, Turn& turn);
  static void resume(const GuestEntry& own, Watched& watched, Turn& turn);
  void restart(const GuestEntry& own, Failure failure, FailureResponse response, Turn& turn);
  void check_hangs(Turn& turn);
  void respond_to_hang(const GuestEntry& own, Turn& turn);
  void add_hang_problems(std::vector<Problem>& list) const;
  std::string why_left(const GuestEntry& own, FailureResponse response) const;

  const Board& board_;
  const Capacity& capacity_;
  OwnTable& table_;
  const LocalGuests& guests_;
  const LateWrites& late_writes_;
  Stopper& stopper_;
  const IdleGuests idle_;
  const FailurePolicy policy_;
  std::map<GuestId, Watched> watched_;
  InputRevisions scanned_;
  HangDetector hangs_;
  StallHandler stalls_;
  std::set<GuestId> left_hung_;
};

}  // namespace wardom::core
