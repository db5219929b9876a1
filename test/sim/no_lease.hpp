// Slots without a lease: an idle host (decision 0039) and a planned hold (decision 0038).
#pragma once

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "libha/core/lease/idle_gate.hpp"
#include "libha/core/model/records.hpp"
#include "test/sim/clockwork.hpp"

namespace wardom::sim {

struct Domain;
struct Host;

// Of one host's keeper.
struct NoLeaseState {
  keeper::IdleGate gate;
  Time busy_at{0};
  // Requests of the daemon that wait for the lease. The argument: carry it out, else refuse it.
  std::vector<std::function<void(bool)>> deferred;
  Time deferred_since{0};
  // The host's life and the hold, if its window rested when `volume hold` returned.
  std::pair<std::uint64_t, std::uint64_t> covered;
  std::uint64_t hold_counted{0};  // the hold whose time it counts
  Time hold_due{0};
};

// idle.cpp
void begin_idle_gate(Domain& d, Host& host);
// Puts the reason into a slot without a lease.
keeper::IdleGate::Stamp mark_slot(Domain& d, Host& host, Slot& slot);
void idle_acknowledged(Domain& d, Host& host, keeper::IdleGate::Stamp stamp);
// Carries the request out now, or once the host has its lease.
void through_gate(Domain& d, Host& host, bool needs_lease, std::function<void(bool)> request);
void refuse_deferred(Host& host);
// True: the host is idle and its window has ended, so the ladder has nothing to do.
bool tend_idle(Domain& d, Host& host);

// planned_hold.cpp
// `wardomctl volume hold`, and the work that follows: the storage goes away, keepers are stopped.
void plan_hold(Domain& d, Duration length, bool works);
// The keeper has read the superblocks.
void count_hold(Domain& d, Host& host);
void check_hold_harmless(Domain& d, Host& host);
// By a signal; it is started again after `away`.
void stop_keeper(Domain& d, Host& host, Duration away);

}  // namespace wardom::sim
