// Starts and stops the guests that Pacemaker manages (ocf:wardom:Guest).
//
// A start is a claim like any other: requested from the decider, assigned, claimed, and ordered
// once all claims are read. A guest that this host holds is stopped by Stopper. What Pacemaker
// believes decides nothing: two starts of one guest on two hosts end with one that runs.
//
// A stop that fails has this host fenced, with all its guests. So while the state volume is away, a
// stop succeeds once the guest is gone. The guest stays this host's on the volume, and a start
// elsewhere waits for its yield.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/core/guests/claim_requests.hpp"
#include "libha/core/guests/input_revisions.hpp"
#include "libha/core/guests/late_writes.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/guests/stopper.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class PacemakerGuests {
 public:
  PacemakerGuests(const Timing& timing, OwnTable& table, const LocalGuests& guests,
                  const LateWrites& late_writes, ClaimRequests& requests, Starter& starter,
                  Stopper& stopper)
      : timing_(timing),
        table_(table),
        guests_(guests),
        late_writes_(late_writes),
        requests_(requests),
        starter_(starter),
        stopper_(stopper) {}

  // The newest request about a guest fails any earlier start or stop of it.
  void on_start(const StartGuest& start, Turn& turn);
  void on_stop(const StopGuest& stop, Turn& turn);
  // Pacemaker starts a guest on another host. If this host holds it and it is off, that stands for
  // a stop here: Pacemaker sends none for a guest that its probes did not find.
  // Unless this host is `acting`, the wish is only noted.
  void on_assign_request(const PleaseAssign& request, bool acting, Turn& turn);
  // Starter or Stopper has made sure that nothing of these guests is left here.
  void on_gone(const std::vector<GuestId>& gone);
  void on_done(const ActDone& done, Instant now);
  void on_libvirt_disconnected();
  void on_lease_ended(Turn& turn);

  // Replies to the stops whose time is over.
  void expire_stops(Turn& turn);
  // Advances the stops once the volume has been away for T_F/4.
  void follow_volume(bool volume_ok, Turn& turn);
  // Records failures, advances the stops, then the starts of guests that this host already holds.
  void tick(Turn& turn);

  bool is_stopping(GuestId guest) const { return stops_.contains(guest); }
  // This host holds it, it is off, and another host has asked to start it.
  bool is_wanted_elsewhere(GuestId guest) const { return wanted_elsewhere_.contains(guest); }
  void add_problems(std::vector<Problem>& list) const;
  Instant expiry_deadline() const;
  Instant deadline_without_volume() const;
  Instant next_deadline() const;

 private:
  struct StopRequest {
    StopGuest asked;
    Instant kill_at;  // the end of the guest's time to shut down
    Instant deadline;
    bool gone{false};  // libvirt says so, after a kill
    // Only for a guest that this host neither holds nor claims, or without the volume:
    std::optional<Ticket> pressing;
    Instant next_press{};
    std::optional<Ticket> killing;
    Instant next;
    // A press of the power button that hangs with the guest's QEMU delays no kill.
    Instant due() const { return pressing ? std::max(next, kill_at) : next; }
  };

  void record_failures(Turn& turn);
  void advance_stops(bool records, Turn& turn);
  bool give_up(GuestId guest, const StopRequest& stop, Turn& turn);
  void end_unrecorded(StopRequest& stop, Turn& turn);
  void advance_start(GuestId guest, const ClaimRequest& request, Turn& turn);
  std::string why_not_stopped(GuestId guest) const;

  const Timing& timing_;
  OwnTable& table_;
  const LocalGuests& guests_;
  const LateWrites& late_writes_;
  ClaimRequests& requests_;
  Starter& starter_;
  Stopper& stopper_;
  std::map<GuestId, StopRequest> stops_;
  std::set<GuestId> wanted_elsewhere_;
  InputRevisions scanned_;
  Instant unrecorded_from_{Instant::never()};  // stops no longer wait for the volume
};

}  // namespace wardom::core
