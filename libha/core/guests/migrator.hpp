// The source's side of one attempt at a live migration; the destination's is in Starter. Requests,
// replies and further attempts are MigrationQueue's.
//
//   source:      holding, hand_over -> libvirt sends it -> yielded, hand_over done
//   destination: claimed_incoming -> all claims read: hand_over done -> resumed -> holding
//
// The guest arrives whole and paused, and only the source's record on the volume lets it run at the
// destination. That record, a yield with `done`, is written once no QEMU of the guest is left at
// the source and the guest has not run since it was sent. Whatever else happens to libvirt, a
// daemon or a host, the source keeps the guest or is proved dead, and what has arrived is killed
// and refused. So a source that libvirt resumes by itself runs beside nothing, and what has arrived
// never runs on a disk that is newer than its memory.
//
// By post-copy (decision 0047) the offer says `committed`, and the guest runs at the destination
// from the switch on. What is left here is never resumed: the job is continued until it ends, or
// the guest is lost, and both halves are killed. If QEMU or a person resumes it, it is killed at
// once, since it writes to the guest's disks with old memory.
//
// A target in another domain makes no claim before the yield. ForeignTargets tells how its copy
// stands, and the two deciders pass the guest on (decision 0094).
//
// libvirt does not say where a guest has migrated to. If no job of this attempt can have sent it,
// somebody else's has: it runs where Wardom does not see it, and must be started nowhere.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "libha/core/guests/foreign_targets.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/pacemaker_guests.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// Whether another attempt can succeed. `later`: once the guest's own job, such as a backup, is
// over.
enum class Retry : std::uint8_t { never, elsewhere, anywhere, later };

// How an attempt has ended. A failure is also returned when the time is over and the guest is still
// being located; a second one may follow that.
struct MigrationOutcome {
  GuestId guest;
  bool done{false};  // the destination holds the guest
  std::string why{};
  Retry retry{Retry::never};
  bool attempted{false};   // libvirt had been told to send the guest
  bool guest_lost{false};  // it is off or split, though it is wanted running
  bool not_converging{false};
  bool lost_at_destination{false};  // after all of it was sent
  // The withdrawn offer, if pre-copy has left the guest paused and libvirt has failed to resume it.
  std::optional<HandOver> left_paused{};
};

class Migrator {
 public:
  // The caller has to act on it before it calls this class again.
  using Outcome = std::optional<MigrationOutcome>;

  Migrator(const Board& board, OwnTable& table, LocalGuests& guests, const Starter& starter,
           const PacemakerGuests& pacemaker, ForeignTargets& foreign)
      : board_(board),
        table_(table),
        guests_(guests),
        starter_(starter),
        pacemaker_(pacemaker),
        foreign_(foreign) {}

  // Empty: nothing on this host speaks against it.
  std::string why_not_migratable(const GuestEntry& own) const;
  bool is_paused(GuestId guest) const;
  bool is_foreign(HostId target) const { return foreign_.contains(target); }
  std::optional<DomainId> foreign_domain(HostId target) const { return foreign_.domain_of(target); }
  // It lets this host send a guest that it holds, and no earlier attempt has used it.
  bool can_use(const Assignment& assignment) const;
  // Offers the guest by an assignment that it can_use(). An evacuation's migration is given up if
  // that ends first: for health, only before the guest is sent.
  void begin(const Assignment& assignment, const MigrationSpec& spec, Instant deadline);
  // A new rate limit in MiB/s; 0: none.
  void limit(GuestId guest, std::uint64_t rate_mib, Turn& turn);
  // The migration fails with this reason, unless it ends first. false: there is none, or the guest
  // has switched.
  bool cancel(GuestId guest, std::string why);
  // Takes over what the table shows of an earlier daemon's migrations: libvirt may be sending them.
  void adopt_recorded(Instant now);
  // `guest`: one of guests().
  [[nodiscard]] Outcome advance(GuestId guest, Turn& turn);
  [[nodiscard]] Outcome on_done(const ActDone& done, Turn& turn);
  // At once, since libvirt's next event may hide this one before advance() is called, and that
  // needs the volume.
  void on_guest(const GuestSeen& seen, Turn& turn);
  // Its post-copy job waits for the target with nothing sent, or has switched and sent more.
  void on_advanced(GuestId guest, Instant now);
  // The table is loaded again: where a guest is that may have been sent has to be found out.
  void on_table_reset(Instant now);
  void on_libvirt_disconnected();
  void on_lease_ended() { migrations_.clear(); }
  // No migration in progress goes on for longer.
  void hurry(Instant until);

  bool contains(GuestId guest) const { return migrations_.contains(guest); }
  std::vector<GuestId> guests() const;
  // So many migrations have not come to their yield yet.
  std::size_t unsent() const;
  bool any_unsent() const { return unsent() > 0; }
  // That host, which may be this one, lives on without the state volume. Pre-copy from or to it is
  // aborted, since the guest would stay paused at its end. Needs no volume.
  void on_volume_lacking(HostId host, Turn& turn);
  Instant next_deadline() const;
  void add_problems(std::vector<Problem>& list, Instant now) const;

 private:
  struct Offering {};  // in the own table; the destination is not ready yet
  struct Sending {
    Ticket ticket;
    std::optional<Ticket> aborting;
    Instant next;
    Instant switch_by{Instant::never()};  // of post-copy
  };
  // libvirt's answer was lost, or went to an earlier daemon. The answer to an abort shows whether
  // the guest is still here. A post-copy job that has switched is continued instead.
  struct Locating {
    std::optional<Ticket> asked;
    Instant next;
  };
  struct Sent {  // and yielded; the destination does not hold it yet
    HandOver offer;
  };
  // What this attempt has had libvirt do.
  enum class Job : std::uint8_t {
    none,
    ordered,  // it may have sent the guest, or may yet
    failed,   // it is over, and has not sent the guest
  };
  struct Migration {
    std::optional<HostId> awaited_at;  // none: an earlier daemon's, or its outcome was returned
    MigrationSpec spec{};
    Instant deadline{Instant::never()};
    std::string failure{};  // why sending has failed or is aborted
    std::variant<Offering, Sending, Locating, Sent> step;
    std::string cancelled{};  // the reason
    Retry retry{Retry::never};
    bool not_converging{false};
    // Once post-copy has switched: when the guest is lost, unless the job advances.
    std::optional<Instant> stalls_at{};
    Instant host_stops_at{Instant::never()};
    Job job{Job::none};
    bool left{false};            // libvirt has said that the guest has migrated
    bool sender_unknown{false};  // a person's job may have sent it to some other host
    bool halted{false};          // it crashed or was paused by an I/O error during the job
    // libvirt's events have shown it in post-copy here. Its answers may be ahead of them.
    bool seen_switched{false};
    bool ran_again{false};        // here, after the switch
    std::string not_resumable{};  // why a post-copy job cannot be resumed
    Running sent_as{Running::unknown};
    std::optional<Instant> ending_since{};  // libvirt is asked to end it, or how it has ended
    bool stuck{false};                      // for too long
    bool is_evacuation() const { return awaited_at && core::is_evacuation(spec.cause); }
    bool was_taken_away() const { return left && job != Job::ordered; }
    void observe(Running running, Stopped stopped);
  };
  struct Obstacle {
    std::string why;  // empty: the migration goes on
    Retry retry{Retry::never};
  };

  // Of a guest that was sent.
  struct Progress {
    bool held{false};
    std::string lost{};  // completes "its destination ..."; empty: it is not
  };

  Outcome take_step(const GuestEntry& own, Migration& migration, Turn& turn);
  std::string why_disks_stall(const GuestEntry& own) const;
  static void abort_job(const GuestEntry& own, Migration& migration, const Obstacle& obstacle,
                        Turn& turn);
  void send_if_ready(const GuestEntry& own, Migration& migration, Turn& turn);
  Ticket locate(const GuestEntry& own, const Migration& migration, Turn& turn) const;
  Outcome supervise_post_copy(const GuestEntry& own, Migration& migration, Turn& turn);
  Outcome lose_guest(GuestId guest, const std::string& why, Turn& turn);
  Outcome await_destination(GuestId guest, const Migration& migration, Turn& turn);
  Progress progress_in_domain(GuestId guest, const HandOver& offer) const;
  Progress progress_elsewhere(GuestId guest, const HandOver& offer) const;
  static Outcome report_overdue(GuestId guest, Migration& migration, Instant now);
  Outcome on_job_done(const ActDone& done, Migration& migration, Turn& turn);
  Outcome conclude(const ActDone& done, bool witnessed, Turn& turn);
  Outcome yield_sent(GuestId guest, Turn& turn);
  Outcome withdraw_offer(GuestId guest, const std::string& why, Turn& turn);
  Outcome fail(GuestId guest, const std::string& why);

  Obstacle why_given_up(const GuestEntry& own, const Migration& migration, Instant now) const;
  Obstacle why_foreign_target_fails(const GuestEntry& own, Instant now) const;
  bool has_run_at_destination(const GuestEntry& own) const;
  bool is_being_stopped(const GuestEntry& own) const;
  const Assignment* find_assignment(const GuestEntry& own, HostId to) const;

  const Board& board_;
  OwnTable& table_;
  LocalGuests& guests_;
  const Starter& starter_;
  const PacemakerGuests& pacemaker_;
  ForeignTargets& foreign_;
  std::map<GuestId, Migration> migrations_;
  std::map<GuestId, Generation> foreign_offers_;  // the newest of each guest that is here
  std::map<GuestId, Instant> left_off_;  // since when, in doubt whether a person has migrated it
};

}  // namespace wardom::core
