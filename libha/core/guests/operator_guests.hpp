// Starts and stops the guests that Wardom manages, at an operator's command.
//
// A start is a claim like any other: requested from the decider, assigned, claimed, and ordered
// once all claims are read. A guest that this host holds and that is off is yielded first. A guest
// that is stopped stays this host's. The answer kNotYet means that the guest is another host's by
// now, so that the command has to be routed anew.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "libha/core/guests/claim_requests.hpp"
#include "libha/core/guests/guest_recorder.hpp"
#include "libha/core/guests/idle_guests.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/reclaimer.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/guests/stopper.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {

class OperatorGuests {
 public:
  OperatorGuests(const Board& board, OwnTable& table, const LocalGuests& guests,
                 ClaimRequests& requests, const Starter& starter, Stopper& stopper,
                 const IdleGuests& idle, Reclaimer& reclaimer, const GuestRecorder& recorder,
                 const Capacity& capacity)
      : board_(board),
        table_(table),
        guests_(guests),
        requests_(requests),
        starter_(starter),
        stopper_(stopper),
        idle_(idle),
        reclaimer_(reclaimer),
        recorder_(recorder),
        capacity_(capacity) {}

  // The newest command about a guest fails an earlier one.
  void on_command(const GuestCommand& command, Turn& turn);
  // For any answer of libvirt.
  void on_done(const ActDone& done, Turn& turn);
  void on_lease_ended(Turn& turn);
  // Replies to the commands whose time is over.
  void expire(Turn& turn);
  void tick(Turn& turn);
  // The guests whose stop has not begun, each with who has asked for it.
  std::map<GuestId, std::string> waiting_stops() const;
  Instant next_deadline() const;

 private:
  struct Pending {
    GuestCommand command;
    Instant deadline;
    bool stopping{false};              // Stopper was told
    bool requested{false};             // a start that is ClaimRequests' to answer
    std::optional<Ticket> defining{};  // libvirt is replacing a stale definition
    std::string defined{};             // by this one
  };
  struct Outcome {
    int exit_code{0};
    std::string text{};
  };
  using Progress = std::optional<Outcome>;  // nullopt: it goes on

  bool advance(Pending& pending, Turn& turn);
  Progress start(Pending& pending, Turn& turn);
  Progress start_held(Pending& pending, const GuestEntry& own, Turn& turn);
  void request_start(Pending& pending, const GuestEntry& record, Instant now);
  Progress stop_held(Pending& pending, const GuestEntry& own, Turn& turn);
  Progress stop_unheld(Pending& pending, Turn& turn);
  Progress replace_stale_definition(Pending& pending, const GuestEntry& record, Turn& turn);
  Progress release(Pending& pending, Turn& turn);
  Progress park(Pending& pending, Turn& turn);
  void begin_stop(Pending& pending, const std::string& why, Turn& turn);
  Progress why_not_yielded(const GuestEntry& own) const;
  Progress why_definition_is_open(GuestId guest) const;
  bool breaks_apart(const GuestEntry& own) const;
  Progress taken_elsewhere(GuestId guest) const;
  const GuestEntry* record_of(GuestId guest) const;
  bool state_known(GuestId guest) const;
  std::string why_late(GuestId guest) const;

  const Board& board_;
  OwnTable& table_;
  const LocalGuests& guests_;
  ClaimRequests& requests_;
  const Starter& starter_;
  Stopper& stopper_;
  const IdleGuests idle_;
  Reclaimer& reclaimer_;
  const GuestRecorder& recorder_;
  const Capacity& capacity_;
  std::map<GuestId, Pending> pending_;
};

}  // namespace wardom::core
