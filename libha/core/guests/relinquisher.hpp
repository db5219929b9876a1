// Gives up this incarnation's guests when it comes to its end: the machine shuts down, or the lease
// has ended.
#pragma once

#include "libha/core/base/timing.hpp"
#include "libha/core/guests/idle_guests.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/guests/starter.hpp"
#include "libha/core/guests/stopper.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class Relinquisher {
 public:
  Relinquisher(const Timing& timing, const Board& board, OwnTable& table, const LocalGuests& guests,
               Starter& starter, Stopper& stopper, const IdleGuests& idle)
      : timing_(timing),
        board_(board),
        table_(table),
        guests_(guests),
        starter_(starter),
        stopper_(stopper),
        idle_(idle) {}

  // From here on guests that should run are given up as soon as they are off. With `stops_guests`
  // those that still run are shut down, and those that are off on purpose are yielded. Neither can
  // be taken back.
  void on_machine_stops(bool stops_guests);
  bool machine_stops() const { return machine_stops_; }
  void tick(Turn& turn);

  // The lease has ended, and the keeper has killed all guests: yields what is held, and refuses
  // what is claimed.
  void relinquish_all(Turn& turn);

 private:
  void stop_for_shutdown(GuestId guest, Turn& turn);
  void yield_stopped_guests();

  const Timing& timing_;
  const Board& board_;
  OwnTable& table_;
  const LocalGuests& guests_;
  Starter& starter_;
  Stopper& stopper_;
  const IdleGuests idle_;
  bool machine_stops_{false};
  bool stops_guests_{false};
  RecoveryId shutdown_;  // shared by all guests that the shutdown stops
};

}  // namespace wardom::core
