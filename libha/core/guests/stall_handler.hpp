// Responds to guests that wait for a store while the state volume works: names them, and restarts
// those whose response to I/O errors is `elsewhere`. A restart costs a guest its memory, so it
// needs all of this:
//
//  * the store has not answered this host for `stall_after`;
//  * another host has reached all of the guest's stores for half that time, and has room for it;
//  * no cell of the state volume is in doubt, since the decider then assigns no guest;
//  * ending the guest takes back its unsent writes. Otherwise it could start nowhere.
#pragma once

#include <map>
#include <vector>

#include "libha/core/guests/idle_guests.hpp"
#include "libha/core/guests/late_writes.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/stopper.hpp"
#include "libha/core/model/failures.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {

class StallHandler {
 public:
  // For a host that has missed the store too. After a stall that both have seen, this host's TCP or
  // NFS may retry up to two minutes later than the other's.
  static constexpr Duration kAfterCommonStall = std::chrono::minutes{3};

  StallHandler(const Capacity& capacity, OwnTable& table, const LocalGuests& guests,
               const LateWrites& late_writes, Stopper& stopper, const IdleGuests& idle,
               const FailurePolicy& policy)
      : capacity_(capacity),
        table_(table),
        guests_(guests),
        late_writes_(late_writes),
        stopper_(stopper),
        idle_(idle),
        policy_(policy) {}

  // It needs no deadline, since an input comes every second while a guest waits.
  void tick(Turn& turn);
  // The guest waits for a store that the other hosts probe, or soon may. They probe no single
  // volume of a pool that this host still reaches.
  bool decides_about(GuestId guest) const;
  void add_problems(std::vector<Problem>& list) const;

 private:
  struct Stall {
    std::map<HostId, Instant> usable_from{};  // if that host goes on reaching the stores
    ProblemId problem{"guest-disks-stalled"_problem};
    bool reported{false};
  };
  // The room that a stopped guest will take, until its assignment counts.
  struct Reservation {
    Seeker request;
    Instant until;
  };

  void follow_hosts(const GuestEntry& own, Stall& stall, Instant now) const;
  // Returns the case of the problem that says why the guest stays, if it does.
  ProblemId respond(const GuestEntry& own, const DiskWait& wait, const Stall& stall, Turn& turn);
  bool has_room(const Seeker& request, Instant now) const;

  const Capacity& capacity_;
  OwnTable& table_;
  const LocalGuests& guests_;
  const LateWrites& late_writes_;
  Stopper& stopper_;
  const IdleGuests idle_;
  const FailurePolicy policy_;
  std::map<GuestId, Stall> stalls_;
  std::map<GuestId, Reservation> reservations_;
  Instant checked_{};
  int checks_in_doubt_{0};  // in a row
};

}  // namespace wardom::core
