// `wardomctl volume hold`, the work that it is made for, and its end by time. The lift is one step
// here; its late write is test/models/hold.pml's.
#include "libha/adapters/volume/disk/planned_hold.hpp"

#include <algorithm>

#include "libha/core/model/no_lease.hpp"
#include "libha/wire/slot.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {
namespace {

constexpr Duration kCommandLooks = ms(200);
constexpr Duration kCommandWaits = ms(20000);

bool rests_by_its_slot(Domain& d, const Host& host) {
  const auto* cell = d.store.cell({Region::slot, host.id.value}).newest();
  if (cell == nullptr || cell->incarnation != host.incarnation) return false;
  const auto slot = wire::decode_slot(cell->payload, cell->level).value();
  return slot.held == d.use.change && says(slot, NoLease::hold_acknowledged);
}

void work(Domain& d) {
  const auto outage = d.disk.chance(700) ? d.disk.between(ms(100), ms(20000)) : Duration{0};
  for (auto& one : d.hosts) {
    auto& host = *one;
    if (outage != Duration{0}) d.set_storage(host, false);
    d.clock.in(outage, [&d, &host] { d.set_storage(host, true); });
    if (d.disk.chance(400))
      d.on_host(host, d.disk.between(ms(0), ms(3000)),
                [&d, &host] { stop_keeper(d, host, d.disk.between(ms(100), ms(25000))); });
  }
}

void await_hosts(Domain& d, std::uint64_t change, Time until, bool works) {
  d.clock.in(kCommandLooks, [&d, change, until, works] {
    if (d.use.change != change) return;
    const bool all = d.all_hold(change) && std::ranges::all_of(d.hosts, [&](const auto& host) {
                       return !host->keeper_up || rests_by_its_slot(d, *host);
                     });
    if (!all && d.clock.now() >= until) return d.abandon_hold(change);
    if (!all) return await_hosts(d, change, until, works);
    ++d.marks["planned hold acknowledged"];
    for (auto& host : d.hosts)
      if (rests_by_its_slot(d, *host)) host->no_lease.covered = {host->life, change};
    if (works) work(d);
  });
}

}  // namespace

void plan_hold(Domain& d, Duration length, bool works) {
  if (d.use.use == VolumeUse::held || d.volumes_settling) return;
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(std::max(length, ms(1000)));
  d.use = disk::to_state(disk::plan_hold("n1", seconds, {}), ++d.changes, {});
  d.slots_at_first.clear();
  d.trace("the volume is held for planned work, change " + std::to_string(d.use.change));
  await_hosts(d, d.use.change, d.clock.now() + kCommandWaits, works);
}

void count_hold(Domain& d, Host& host) {
  const auto hold = disk::planned_hold(d.use);
  auto& state = host.no_lease;
  if (!hold || !rests_by_its_slot(d, host)) return;
  if (std::exchange(state.hold_counted, d.use.change) != d.use.change)
    state.hold_due = d.clock.now() + hold->length;
  if (d.clock.now() < state.hold_due) return;
  ++d.marks["planned hold ends by time"];
  d.abandon_hold(d.use.change);
}

// HoldIsHarmless: no window ends between the command's return and the hold's end.
void check_hold_harmless(Domain& d, Host& host) {
  const auto& state = host.no_lease;
  if (d.use.change == 0 || state.covered != std::pair(host.life, d.use.change)) return;
  auto& ladder = *host.ladder;
  const Instant now{d.local(host, d.clock.now())};
  if (d.options.planted == Planted::hold_ends_locally && ladder.rests() &&
      state.hold_counted == d.use.change && d.clock.now() >= state.hold_due) {
    ladder.wake(now);
    ladder.extend(now, now);
  }
  if (ladder.has_lease() && !ladder.released() && ladder.rung(now) == keeper::Rung::killing)
    d.fail(129, "HoldIsHarmless: the window of host " + std::to_string(host.id.value) +
                    " ends under a planned hold");
}

void stop_keeper(Domain& d, Host& host, Duration away) {
  if (!host.keeper_up || host.frozen || host.ladder->state() == LeaseState::ended) return;
  auto& ladder = *host.ladder;
  const bool early = d.options.planted == Planted::disarms_unacknowledged && d.bent() &&
                     d.use.use == VolumeUse::held;
  const bool rests = ladder.rests() || early;
  const bool disarms = rests || ladder.idle();
  d.kill_keeper(host);
  if (rests) ladder.release_lease();
  if (disarms) {
    ++d.marks["stopped keeper disarms"];
    host.dog = {};
  }
  d.on_host(host, away, [&d, &host] { d.start_keeper(host); });
}

}  // namespace wardom::sim
