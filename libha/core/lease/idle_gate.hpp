// Whether the slot says that this host is idle, and whether claims and ballots may pass the keeper
// (decision 0039, test/models/idle.pml). A state machine without I/O.
//
//   leased --drop()--> dropping --acknowledged--> idle --take()--> taking --acknowledged--> leased
//
// The gate is open only in the first state. Only the acknowledgement of a heartbeat that was
// submitted in the present state counts.
#pragma once

#include <cstdint>

namespace wardom::keeper {

class IdleGate {
 public:
  // Identifies the state in which a heartbeat was submitted.
  enum class Stamp : std::uint64_t {};

  bool open() const { return open_; }
  // Heartbeats say `idle` in place of the lease.
  bool says_idle() const { return says_idle_; }
  Stamp stamp() const { return Stamp{changes_}; }

  void drop() { change(true, false); }
  // Only after the ladder has stopped counting as idle.
  void take() { change(false, false); }
  // The window rests or the incarnation is released: the slot makes no promise any more.
  void reset() {
    if (!open_) change(false, true);
  }
  // A heartbeat was acknowledged inside the window. True: the ladder may count as idle.
  bool acknowledged(Stamp submitted) {
    if (submitted != stamp()) return false;
    open_ = !says_idle_;
    return says_idle_;
  }

 private:
  void change(bool says_idle, bool open) {
    says_idle_ = says_idle;
    open_ = open;
    ++changes_;
  }

  bool open_{true};
  bool says_idle_{false};
  std::uint64_t changes_{0};
};

}  // namespace wardom::keeper
