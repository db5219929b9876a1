// The keeper of an idle host (agents/keeper/idle_lease.hpp), with its real gate and ladder.
// Pacemaker keeps no host from being idle here: no safety may rest on that.
#include <algorithm>

#include "libha/adapters/volume/disk/planned_hold.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/no_lease.hpp"
#include "libha/wire/ballot.hpp"
#include "libha/wire/slot.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

bool owns_nothing(Domain& d, const Host& host) {
  const auto* table = d.table_of(host);
  const auto active = [](const GuestEntry& entry) { return core::is_active(entry.phase); };
  if (table != nullptr && std::ranges::any_of(table->guests, active)) return false;
  const auto* cell = d.store.cell({Region::ballot, host.ballot_base + host.id.value}).newest();
  if (cell == nullptr) return true;
  const auto ballot = wire::decode_ballot(cell->payload, cell->level).value();
  return ballot.released || ballot.value.owner != Owner{host.id, host.incarnation, host.epoch};
}

// LeasedFirst: nothing is written or listed while others read that the host is idle.
void check_leased(Domain& d, const Host& host) {
  const auto* cell = d.store.cell({Region::slot, host.id.value}).newest();
  if (!d.options.idles || cell == nullptr || cell->incarnation != host.incarnation ||
      host.ladder->released())
    return;
  if (says(wire::decode_slot(cell->payload, cell->level).value(), NoLease::idle))
    d.fail(129, "LeasedFirst: host " + std::to_string(host.id.value) +
                    " writes or starts, and its slot says that it is idle");
}

void beat_soon(Domain& d, Host& host) {
  d.on_host(host, us(10), [&d, &host, keeper = host.keeper_life] {
    if (host.keeper_life == keeper) d.beat(host);
  });
}

bool planted(const Domain& d, Planted bug) { return d.options.planted == bug && d.bent(); }

}  // namespace

void begin_idle_gate(Domain& d, Host& host) {
  auto& state = host.no_lease;
  state.gate = {};
  state.deferred.clear();
  state.busy_at = d.clock.now();
  if (host.ladder->idle() && !host.ladder->released()) state.gate.drop();
}

keeper::IdleGate::Stamp mark_slot(Domain& d, Host& host, Slot& slot) {
  auto& ladder = *host.ladder;
  if (slot.held != 0 && disk::planned_hold(host.hold)) {
    const bool runs = ladder.has_lease() && !ladder.rests();
    publish_no_lease(slot, runs ? NoLease::hold_pending : NoLease::hold_acknowledged);
  } else if (host.no_lease.gate.says_idle() && slot.w_ms != 0) {
    publish_no_lease(slot, NoLease::idle);
    if (planted(d, Planted::idle_unacknowledged))
      ladder.set_idle(true, {d.local(host, d.clock.now())});
  }
  return host.no_lease.gate.stamp();
}

void idle_acknowledged(Domain& d, Host& host, keeper::IdleGate::Stamp stamp) {
  if (!d.options.idles) return;
  auto& state = host.no_lease;
  auto& ladder = *host.ladder;
  const Instant now{d.local(host, d.clock.now())};
  const auto rung = ladder.rung(now);
  const bool in_window = rung == keeper::Rung::full || rung == keeper::Rung::no_starts;
  if (in_window && state.gate.acknowledged(stamp) && !ladder.idle() && ladder.set_idle(true, now))
    ++d.marks["host is idle"];
  if (in_window && state.gate.open())
    for (auto& request : std::exchange(state.deferred, {})) request(true);
  const bool steady = in_window && host.may_serve && host.hold.use == VolumeUse::in_use &&
                      host.dog.armed && !host.leaving;
  if (!steady || !host.listed.empty() || !d.own_writes_settled(host)) state.busy_at = d.clock.now();
  if (!steady) return;
  const bool stalls = d.options.idles_into_stall && !d.healed;
  const bool idle =
      d.clock.now() - state.busy_at >= kLate && owns_nothing(d, host) && (!stalls || d.bent());
  if (state.gate.open() && idle) {
    state.gate.drop();

    if (stalls) d.set_storage(host, false);
    beat_soon(d, host);
  } else if (state.gate.says_idle() && !idle && ladder.set_idle(false, now)) {
    ++d.marks["idle host takes its lease"];
    state.gate.take();
    beat_soon(d, host);
  }
}

void through_gate(Domain& d, Host& host, bool needs_lease, std::function<void(bool)> request) {
  auto& state = host.no_lease;
  state.busy_at = d.clock.now();
  auto checked = [&d, &host, needs_lease, request = std::move(request)](bool passes) {
    if (passes && needs_lease) check_leased(d, host);
    request(passes);
  };
  if (state.gate.open() || !host.keeper_up || planted(d, Planted::idle_ungated) ||
      (!needs_lease && state.deferred.empty()))
    return checked(host.keeper_up);
  if (state.deferred.empty()) {
    state.deferred_since = d.clock.now();
    beat_soon(d, host);
  }
  state.deferred.emplace_back(std::move(checked));
}

void refuse_deferred(Host& host) {
  for (auto& request : std::exchange(host.no_lease.deferred, {})) request(false);
}

bool tend_idle(Domain& d, Host& host) {
  auto& state = host.no_lease;
  auto& ladder = *host.ladder;
  const Instant now{d.local(host, d.clock.now())};
  const bool ends = ladder.idle() && ladder.rung(now) == keeper::Rung::killing;
  if (ends && !host.listed.empty()) {
    ladder.lapse();
    return false;
  }
  if (ends && !ladder.released()) {
    ++d.marks["idle incarnation released"];
    host.released = host.incarnation;
    ladder.release(now);
    if (host.volume_told) d.to_daemon(host, us(51), d.rights(host));
  }
  const bool over = ladder.released() || ladder.rests();
  if (over) state.gate.reset();
  if (over || d.clock.now() - state.deferred_since >= d.options.timing.feed_window / 4)
    refuse_deferred(host);
  if (ends && host.renew) d.renew(host);
  return ends;
}

}  // namespace wardom::sim
