// The source's side of a live migration; the destination's is in Starter.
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
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/pacemaker_guests.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// A migration that has failed or run out of time. An operator who asked for it has had the reply.
struct FailedMigration {
  GuestId guest;
  std::string why;
  bool evacuation{false};  // begun by begin_evacuation(), and not reported before
  bool attempted{false};   // libvirt had been told to send the guest
  bool guest_lost{false};  // it is off, though it is wanted running
};

class Migrator {
 public:
  // The caller has to act on it before it calls this class again.
  using Outcome = std::optional<FailedMigration>;

  Migrator(const Board& board, OwnTable& table, LocalGuests& guests, const Starter& starter,
           const PacemakerGuests& pacemaker)
      : board_(board), table_(table), guests_(guests), starter_(starter), pacemaker_(pacemaker) {}

  void on_request(const MigrateGuest& request, Turn& turn);
  // A migration for maintenance. It is given up if that ends before the guest is sent.
  void begin_evacuation(GuestId guest, HostId to, Instant now);
  // The migration fails with this reason, unless it ends first. false: there is none, or the guest
  // has switched.
  bool cancel(GuestId guest, std::string why);
  // Takes over what the table shows of an earlier daemon's migrations: libvirt may be sending them.
  void adopt_recorded(Instant now);
  // `guest`: one of guests().
  [[nodiscard]] Outcome advance(GuestId guest, Turn& turn);
  [[nodiscard]] Outcome on_done(const ActDone& done, Turn& turn);
  // The table is loaded again: where a guest is that may have been sent has to be found out.
  void on_table_reset(Instant now);
  void on_libvirt_disconnected();
  void on_lease_ended(Turn& turn);
  // No migration in progress goes on for longer.
  void hurry(Instant until);

  bool contains(GuestId guest) const { return migrations_.contains(guest); }
  std::vector<GuestId> guests() const;
  std::size_t evacuations() const;
  // Some migration has not come to its yield yet.
  bool any_unsent() const;
  Instant next_deadline() const;

 private:
  struct Requesting {  // an assignment from the decider
    Instant ask_at;
  };
  struct Offering {};  // in the own table; the destination is not ready yet
  struct Sending {
    Ticket ticket;
    std::optional<Ticket> aborting;
    Instant next;
  };
  // libvirt's answer was lost, or went to an earlier daemon. The answer to an abort shows whether
  // the guest is still here.
  struct Locating {
    std::optional<Ticket> asked;
    Instant next;
  };
  struct Sent {};  // and yielded; the destination does not hold it yet
  struct Migration {
    std::optional<MigrateGuest> request;  // none: an earlier daemon's, or already answered
    Instant deadline{Instant::never()};
    std::string failure{};  // why sending has failed or is aborted
    std::variant<Requesting, Offering, Sending, Locating, Sent> step;
    std::string cancelled{};  // the reason
    bool is_evacuation() const { return request && request->request == Ticket{}; }
  };

  void begin(const MigrateGuest& request, Instant deadline, Instant now);
  Outcome take_step(const GuestEntry& own, Migration& migration, Turn& turn);
  Outcome request_assignment(const GuestEntry& own, Migration& migration, Turn& turn);
  void send_if_ready(const GuestEntry& own, Migration& migration, Turn& turn);
  Outcome await_destination(GuestId guest, Migration& migration, Turn& turn);
  Outcome report_overdue(GuestId guest, Migration& migration, Turn& turn);
  Outcome conclude(const ActDone& done, const std::string& why, Turn& turn);
  Outcome yield_sent(GuestId guest, Turn& turn);
  Outcome withdraw_offer(GuestId guest, const std::string& why, Turn& turn);
  Outcome fail(GuestId guest, const std::string& why, Turn& turn);
  static FailedMigration report(GuestId guest, const Migration& migration, const std::string& why,
                                Turn& turn);

  std::string why_not_migratable(const GuestEntry& own) const;
  std::string why_given_up(const GuestEntry& own, const Migration& migration, Instant now) const;
  bool is_being_stopped(const GuestEntry& own) const;
  const Assignment* find_assignment(const GuestEntry& own, HostId to) const;
  const Claim* find_claim(GuestId guest, HostId host, Generation generation) const;

  const Board& board_;
  OwnTable& table_;
  LocalGuests& guests_;
  const Starter& starter_;
  const PacemakerGuests& pacemaker_;
  std::map<GuestId, Migration> migrations_;
};

}  // namespace wardom::core
