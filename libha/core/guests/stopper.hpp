// Stops guests that this host holds and yields them, so that they can start anew or elsewhere.
// Every such stop takes this way: an isolation response, a failure, maintenance, this host's
// shutdown, a stop by Pacemaker or by an operator.
//
//   Recording -> ShuttingDown -> Killing -> Draining -> yielded
//
// First the own table marks the guest as parting. Nothing is done before that is stored, and from
// then on the sequence runs to the yield, whatever happens to the links or to this daemon.
// Otherwise a guest that obeys its power button a minute later would count as stopped by its
// administrator. If the reason for a stop has passed, that only spares the kill of a guest that has
// not obeyed.
//
// The yield needs libvirt's answer that no QEMU of the guest is left, so a kill is ordered even for
// a guest that is seen to be off. Then it waits until nothing that the guest wrote can land any
// more (decision 0032).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "libha/core/base/timing.hpp"
#include "libha/core/guests/guest_recorder.hpp"
#include "libha/core/guests/late_writes.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/boot_journal.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {

// Why and how a guest is stopped. With neither `shutdown_timeout` nor `failed`, its isolation
// response says how.
struct StopPlan {
  std::string why;
  RecoveryId recovery{};
  std::optional<Duration> shutdown_timeout{};  // its time to shut down before it is killed
  bool failed{false};                          // it cannot react to its power button
  bool writes_late{false};                     // its disks have failed too
  bool for_maintenance{false};                 // since it cannot migrate
  bool keeps{false};                           // it is not yielded, but stays here, off
  bool switched{false};                        // what post-copy has left here, and must never run
  bool for_shutdown{false};                    // of the domain
  bool for_hang{false};
  bool for_stall{false};  // of a store: it has failed although it runs
};

class Stopper {
 public:
  // `default_response`: for guests whose entry names no isolation response.
  Stopper(const Timing& timing, const Board& board, const Capacity& capacity, OwnTable& table,
          const LocalGuests& guests, const LateWrites& late_writes, const Starter& starter,
          const GuestRecorder& recorder, IsolationResponse default_response)
      : timing_(timing),
        board_(board),
        capacity_(capacity),
        table_(table),
        guests_(guests),
        late_writes_(late_writes),
        starter_(starter),
        recorder_(recorder),
        default_response_(default_response) {}

  void recall(const BootJournal& journal);
  void write(BootJournal& journal) const;

  // Marks a held guest as parting, and replaces any sequence of it. What the caller changes in the
  // returned entry at once is part of the same revision.
  GuestEntry& begin(GuestId guest, StopPlan plan);
  // The guest is to stay off. It is killed if it has not shut down by `kill_at`.
  void stop_for_pacemaker(GuestId guest, Instant kill_at, Turn& turn);
  // Shortens the time to shut down, or sets it in a shutdown of the domain. For a stop that an
  // earlier daemon began, nothing says how much of that time was left.
  void hurry(GuestId guest, Instant kill_at, Instant now);
  // A failed migration has left the guest off or split. It is yielded after a kill, to start anew.
  void give_up_lost(GuestId guest, const std::string& why, Turn& turn);

  // Begins isolation responses and advances every sequence. `isolated`: as for Target::tick.
  // Returns the guests that were yielded.
  std::vector<GuestId> tick(std::optional<Duration> isolated, Turn& turn);
  // At once, since a stop waits for the volume.
  void on_guest(const GuestSeen& seen, Turn& turn);
  // The guest has answered a probe, completed a disk request or sent a packet.
  void on_life_sign(GuestId guest);
  void on_done(const ActDone& done, Instant now);
  void on_libvirt_disconnected();
  // Leaves the table as it is: tick() takes up whatever that marks as parting.
  void forget_all() { sequences_.clear(); }

  bool empty() const { return sequences_.empty(); }
  // Its QEMU is gone, and its yield only waits for writes in flight.
  bool is_draining(GuestId guest) const;
  // As Member::ended_guests().
  std::map<GuestId, Instant> ended_guests() const;
  std::size_t stops_for_maintenance() const;
  Instant next_deadline() const;
  void add_problems(std::vector<Problem>& list, Instant now) const;

 private:
  struct Recording {
    std::uint64_t revision;  // of the own table that marks the guest
  };
  struct ShuttingDown {
    std::optional<Ticket> asked;
    Instant next;
    Instant kill_at;
  };
  struct Killing {
    std::string how;
    std::optional<Ticket> asked;
    Instant next;
  };
  struct Draining {
    std::string how;
    WriteDrain drain;
  };
  struct StopSequence {
    StopPlan plan;
    std::variant<Recording, ShuttingDown, Killing, Draining> step;
    bool inherited{false};  // begun by an earlier daemon of this boot
    bool showed_life{false};
  };

  struct CalledOff {
    StopPlan plan;
    Instant until;  // it may obey its power button
    Anew anew{Anew::no};
    Instant killed_until{};  // an earlier daemon's kill may still end it
  };

  IsolationResponse response_of(const GuestEntry& own) const {
    return own.isolation.value_or(default_response_);
  }
  RecoveryId isolation_recovery(Turn& turn);
  void begin_isolation_responses(Duration isolated, Turn& turn);
  void follow_table(Turn& turn);
  StopPlan plan_for_pacemaker(const GuestEntry& own) const;
  StopPlan inherited_plan(const GuestEntry& own, Turn& turn);
  bool advance(GuestId guest, StopSequence& sequence, bool isolated, Turn& turn);
  void choose_first_step(GuestId guest, StopSequence& sequence, bool isolated, Turn& turn);
  void confirm_failure(GuestId guest, StopSequence& sequence, Turn& turn);
  void call_off(GuestId guest, StopSequence& sequence, const std::string& why, Turn& turn);
  void resume_called_off_stop(const GuestSeen& seen, Instant now);
  const char* why_spared(const GuestEntry& own, const StopSequence& sequence) const;
  void shut_down(GuestId guest, StopSequence& sequence, ShuttingDown& step, Turn& turn);
  bool finish(GuestId guest, const StopPlan& plan, const std::string& how, Turn& turn);

  const Timing& timing_;
  const Board& board_;
  const Capacity& capacity_;
  OwnTable& table_;
  const LocalGuests& guests_;
  const LateWrites& late_writes_;
  const Starter& starter_;
  const GuestRecorder& recorder_;
  const IsolationResponse default_response_;
  std::map<GuestId, StopSequence> sequences_;
  std::map<GuestId, CalledOff> asked_to_shut_down_;
  RecoveryId isolation_;  // shared by all guests that one isolation stops
};

}  // namespace wardom::core
