// Takes the decider's assignments to this host from the claim to `holding` or `refused`. A guest
// starts only after its claim is stored and every host's claims were read afterwards.
//
//   recovery:        Claiming -> Checking -> Listing -> Starting -> holding
//   Pacemaker start: Listing -> Claiming -> Checking -> Listing -> Starting -> holding
//   protection:      Listing -> Claiming -> Checking -> holding
//   migration:       Listing -> Claiming -> Checking -> Arriving -> Listing -> Starting -> holding
//   post-copy:       Listing -> Claiming -> Checking -> Arriving -> holding
//   paused guest:    the same
//   from another domain, where IncomingCopies has taken it in:
//                    Listing -> Claiming -> Checking -> Listing -> Starting -> holding
//
// `refused` says that no QEMU of the guest exists here, none will appear, and nothing that one
// wrote can land any more: another host starts the guest on that record. So wherever a start may
// have been ordered, a kill comes first (Cancelling; decision 0032). An overdue start is cancelled,
// without libvirt if that does not answer (decision 0035). Migrator describes the protocol of a
// migration.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/guests/announcement_gate.hpp"
#include "libha/core/guests/arrival_hooks.hpp"
#include "libha/core/guests/claim_checker.hpp"
#include "libha/core/guests/claim_requests.hpp"
#include "libha/core/guests/claim_writer.hpp"
#include "libha/core/guests/guest_recorder.hpp"
#include "libha/core/guests/incoming_copies.hpp"
#include "libha/core/guests/kill_list.hpp"
#include "libha/core/guests/late_writes.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/lock_release_gate.hpp"
#include "libha/core/guests/lost_changes.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/post_copy_arrival.hpp"
#include "libha/core/guests/replicator.hpp"
#include "libha/core/guests/start_cancellation.hpp"
#include "libha/core/guests/start_watch.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/target_settings.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class Starter {
 public:
  Starter(const Evidence& evidence, Board& board, OwnTable& table, LocalGuests& guests,
          KillList& kill_list, const LateWrites& late_writes, GuestRecorder& recorder,
          ClaimRequests& requests, const LockReleaseGate& gate, IncomingCopies& copies,
          Replicator& replicator, const TargetSettings& settings);

  // Takes over the claims that an earlier daemon of this boot left unfinished. None of them is
  // started: that daemon's refusal may be on its way to the volume, and another host's start may
  // follow from it. A guest that runs is held, one that is arriving goes on, any other is refused.
  void on_table_loaded(Instant now);
  // Claims new assignments and advances every claim. Returns the guests that were refused after a
  // kill, of which nothing is left here.
  std::vector<GuestId> tick(Turn& turn);

  void on_guest(const GuestSeen& seen);
  void on_start_listed(const StartListed& answer, Turn& turn);
  void on_start_done(const ActDone& done, Turn& turn);
  // true: it was the answer to the definition of an incoming guest.
  bool on_define_done(const ActDone& done, Turn& turn);
  // For any answer of libvirt that may belong to a kill or an abort.
  void on_cancel_done(const ActDone& done, Turn& turn);
  void on_images(const ImagesCreated& created, Turn& turn);
  void on_owners(const OwnersRead& read, Turn& turn);
  void on_hook(const HookAllowed& allowed, Instant now);
  void on_libvirt_back(Instant now);
  void on_libvirt_disconnected(Instant now);
  // No assignment is taken any more, and starts that have not begun are refused.
  void on_machine_stops() { machine_stops_ = true; }
  bool machine_stops() const { return machine_stops_; }

  // Before the requests go to the decider: a claim would replace the record that is outdated.
  void fail_outdated_starts(Turn& turn);
  // Refuses a pending start, after a kill where one is needed. A protection is left to finish.
  void cancel(GuestId guest, const std::string& reason, Turn& turn);
  // Refuses an unfinished claim at once. Only for a guest that is known to be gone.
  void refuse_without_kill(const GuestEntry& claim, const std::string& reason, Turn& turn);
  // These two leave the table as it is.
  void forget(GuestId guest) { starts_.erase(guest); }
  void forget_all() { starts_.clear(); }

  bool empty() const { return starts_.empty(); }
  bool contains(GuestId guest) const { return starts_.contains(guest); }
  std::set<GuestId> guests() const;
  // Stored claims that wait for on_owners().
  std::vector<const GuestEntry*> unconfirmed() const;
  // Between two attempts: no QEMU of the guest exists, and none is ordered.
  bool awaits_image_lock(GuestId guest) const { return step_of<Locked>(guest) != nullptr; }
  // Its QEMU is gone, and its refusal only waits for writes in flight.
  bool is_draining(GuestId guest) const;
  // As Member::ended_guests().
  std::map<GuestId, Instant> ended_guests() const;
  // Then no start goes by it until a person has stopped the guest.
  bool has_outdated_record(GuestId guest) const;
  const LostChanges& lost_changes() const { return lost_changes_; }
  std::string outdated_objection(GuestId guest) const;
  bool is_arriving(GuestId guest) const { return step_of<Arriving>(guest) != nullptr; }
  // The answer to libvirt's hook for the begin of an incoming migration.
  StartAnswer may_arrive(GuestId guest, const std::string& name) const;
  // This call of the hook belongs to the start or the migration in progress.
  bool expects_hook(GuestId guest, HookOp op, Instant now) const;
  bool is_prepare_overdue(GuestId guest, Instant now) const;
  const Replicator& replicator() const { return replicator_; }

  // When a listing that the keeper has refused is tried again.
  Instant listing_deadline() const;
  // All other timeouts and retries.
  Instant next_deadline() const;
  void add_problems(std::vector<Problem>& list, Instant now) const;

 private:
  struct Claiming {
    std::uint64_t revision;  // of the own table that carries the claim
  };
  struct Listing {  // the keeper is asked to list the start
    std::optional<Ticket> asked;
    Instant retry_at;          // if none is asked
    bool before_claim{false};  // else before the start
  };
  struct Checking {
    Instant since;       // all cells must be read by reads issued from here on
    bool waited{false};  // for its turn, or for a decider
  };
  struct Arriving {  // it may be sent here, and waits for its source's yield
    ArrivalHooks hooks{};
    std::optional<Ticket> defining{};  // the source may send once libvirt has answered this
    PostCopyArrival post_copy{};
  };
  struct Starting {  // or resuming what has arrived
    Ticket ticket;
    Instant since;
  };
  struct Unsettled {  // the start has failed in a way that leaves its effect unknown
    Instant poll_at;
  };
  struct Locked {  // the start has failed on an image lock
    Instant retry_at;
  };
  using Cancelling = StartCancellation;
  struct PendingStart {
    Assignment assignment;
    std::variant<Claiming, Listing, Checking, Arriving, Starting, Unsettled, Locked, Cancelling>
        step;
    bool inherited{false};  // claimed by an earlier daemon of this boot
    int failed_resumes{0};  // of a guest that has arrived
    // Where this host reclaims a stopped guest: the generation by which it had it.
    std::optional<Generation> reclaims{};
    // Of a cold start; none for a guest that already ran, or that arrives by migration.
    std::optional<StartWatch> watch{};
    bool was_off{false};     // on purpose, before an operator's start: a refusal leaves it so
    bool has_images{false};  // created here, for an arrival whose disks are copied
    // Another domain may have claimed the guest at the same time. Each reads the other's tables
    // after its own write, so at least one sees the other (decision 0070).
    bool unconfirmed{false};
    StartProgress progress{};
  };

  template <class State>
  const State* step_of(GuestId guest) const {
    const auto found = starts_.find(guest);
    return found == starts_.end() ? nullptr : std::get_if<State>(&found->second.step);
  }

  void take_assignments(Turn& turn);
  void begin_claim(const Assignment& assignment, Turn& turn);
  void claim_after_listing(const Assignment& assignment, Turn& turn);
  void write_claim(const Assignment& assignment, GuestEntry claim, Turn& turn);
  void read_source(HostId source, Instant now);
  void poll_unheard_source(HostId source, Instant now);

  bool advance(GuestId guest, PendingStart& pending, Turn& turn);
  void request_listing(GuestId guest, PendingStart& pending, bool before_claim, Turn& turn);
  void retry_listing(GuestId guest, PendingStart& pending, Instant now);
  void begin_check(PendingStart& pending, Instant now);
  bool has_turn(const PendingStart& pending, Instant now) const;
  void check(GuestId guest, PendingStart& pending, Turn& turn);
  bool promote(GuestId guest, PendingStart& pending, Turn& turn);
  void check_inherited(GuestId guest, PendingStart& pending, Turn& turn);

  void start(PendingStart& pending, Turn& turn);
  void await_libvirt(GuestId guest, PendingStart& pending, Turn& turn);
  void await_image_lock(GuestId guest, PendingStart& pending, const std::string& error, Turn& turn);
  void retry_locked(GuestId guest, PendingStart& pending, Turn& turn);
  StartWatch watch_of(const GuestEntry& own, Instant now) const;
  bool cancel_if_overdue(GuestId guest, PendingStart& pending, Turn& turn);

  void await_arrival(GuestId guest, PendingStart& pending, Turn& turn);
  void follow_post_copy(GuestId guest, PendingStart& pending, const MigrationOffer& offer,
                        Turn& turn);
  void check_inherited_arrival(GuestId guest, PendingStart& pending, Turn& turn);
  bool retry_resume(GuestId guest, PendingStart& pending, Instant now);

  void hold(GuestId guest, Turn& turn);
  void refuse(GuestId guest, PendingStart& pending, const std::string& reason, Turn& turn);
  void begin_cancelling(GuestId guest, PendingStart& pending, std::string reason, Turn& turn,
                        bool is_gone = false);
  Cancelling::Parts parts(GuestId guest) {
    return {table_, guests_, late_writes_, writer_, starts_.at(guest).progress};
  }
  bool advance_cancelling(GuestId guest, Cancelling& cancelling, Turn& turn);
  void withdraw_protection(GuestId guest, const std::string& reason, Turn& turn);
  void conclude(GuestId guest, GuestPhase phase, const std::string& reason, Turn& turn);

  const Evidence& evidence_;
  Board& board_;
  OwnTable& table_;
  LocalGuests& guests_;
  KillList& kill_list_;
  const LateWrites& late_writes_;
  GuestRecorder& recorder_;
  ClaimRequests& requests_;
  const LockReleaseGate& gate_;
  IncomingCopies& copies_;
  Replicator& replicator_;
  AnnouncementGate announcements_{evidence_, board_};
  const ClaimChecker checker_;
  const LostChanges lost_changes_;
  ClaimWriter writer_;
  const unsigned parallel_starts_;
  const bool other_domains_;
  bool machine_stops_{false};
  std::map<GuestId, PendingStart> starts_;
  std::map<GuestId, unsigned> timeouts_;  // of starts since the guest last ran here
};

}  // namespace wardom::core
