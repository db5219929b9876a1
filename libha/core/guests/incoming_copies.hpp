// The target's side of a migration from another domain, until the guest is this domain's (decision
// 0094). Its paused QEMU exists by a bid of this domain's decider, and is killed when that ends.
//
//   preparing -> ready -> receiving -> claimed -> resumed
//
// Each of them but the last may become `ended`. Starter's claim takes the QEMU over only by the
// assignment that has ended this very bid. While a copy is open, this host makes no other claim on
// its guest. The source reads these records for its next step, and for the outcome.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/core/guests/arrival_hooks.hpp"
#include "libha/core/guests/kill_list.hpp"
#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/local_guest.hpp"

namespace wardom::core {

class IncomingCopies {
 public:
  IncomingCopies(Board& board, OwnTable& table, LocalGuests& guests, KillList& kill_list)
      : board_(board), table_(table), guests_(guests), kill_list_(kill_list) {}

  // After the claims' tick. `starting`: the guests whose claim is in progress.
  void tick(const std::set<GuestId>& starting, Turn& turn);
  // It would claim nothing any more.
  void on_machine_stops() { machine_stops_ = true; }
  // The table is loaded again: what libvirt has of its open copies has to be found out.
  void forget_all() { steps_.clear(); }

  void on_start_listed(const StartListed& answer);
  void on_guest(const GuestSeen& seen);
  void on_done(const ActDone& done, Instant now);
  // false: it is not for a copy.
  bool on_hook(const HookAllowed& allowed, Instant now);
  void on_libvirt_disconnected();

  bool is_open(GuestId guest) const { return open_copy(table_.content(), guest) != nullptr; }
  bool any_open() const {
    return std::ranges::any_of(table_.content().incoming, &IncomingCopy::is_open);
  }
  // The source's record of a guest with an open copy; nullptr: not read, or its bid has ended.
  const GuestEntry* offer_of(GuestId guest) const;
  // The guest's copy is the one that this assignment is to resume.
  bool awaits(const Assignment& assignment) const;
  // For that claim, which is being written.
  void hand_to_claim(GuestId guest);
  // For an open copy.
  StartAnswer may_start(GuestId guest, const std::string& name, HookOp op, Instant now) const;
  void add_guests(std::set<GuestId>& guests) const;
  // Those of their sources.
  void add_authorities(std::set<std::string>& authorities) const;
  Instant next_deadline() const;

 private:
  struct Steps {
    std::optional<Ticket> listing{};
    bool listed{false};
    std::optional<Ticket> defining{};
    bool defined{false};
    ArrivalHooks hooks{};
    std::string ending{};  // why; empty: it is not
    std::optional<Ticket> killing{};
    Instant kill_at{};
    bool killed{false};
  };

  const IncomingCopy* find(GuestId guest) const;
  IncomingCopy& change(GuestId guest);
  const Bid* standing_bid(const IncomingCopy& copy) const;
  bool is_assigned(const IncomingCopy& copy) const;
  void begin(const Bid& bid, bool starts, Turn& turn);
  void advance(const IncomingCopy& copy, Turn& turn);
  Steps inherit(const IncomingCopy& copy, Instant now) const;
  void prepare(const IncomingCopy& copy, Steps& steps, Turn& turn);
  void end(const IncomingCopy& copy, Steps& steps, Turn& turn);
  void follow_claim(const IncomingCopy& copy);
  void drop_old_records(Instant now);

  Board& board_;
  OwnTable& table_;
  LocalGuests& guests_;
  KillList& kill_list_;
  std::map<GuestId, Steps> steps_;         // of the open copies
  std::map<GuestId, Instant> over_since_;  // of the others
  Instant next_source_read_;
  bool machine_stops_{false};
};

}  // namespace wardom::core
