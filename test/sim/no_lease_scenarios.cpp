// Planned holds and idle hosts, with faults placed by hand.
#include "libha/core/model/no_lease.hpp"
#include "libha/wire/slot.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::no_lease_cases {
namespace {

Options leased_options(std::uint64_t seed, std::size_t hosts, std::size_t guests) {
  auto options = fast_options(seed, hosts, guests);
  options.lease = options.idles = true;
  return options;
}

Slot slot_on_volume(Site& site, const Host& host) {
  const auto* cell = site.d.store.cell({Region::slot, host.id.value}).newest();
  return wire::decode_slot(cell->payload, cell->level).value();
}

// Hosts 1 and 2 have a guest each, host 3 is idle.
Host& bring_up_with_idle_host(Site& site) {
  site.bring_up_guests(1, ms(15000));
  auto& idle = *site.d.hosts[2];
  if (site.owns_lock(2)) site.strike_now(FaultKind::daemon_kill, 2, ms(8000));
  REQUIRE(site.within(ms(30000), [&] { return idle.ladder->idle(); }));
  REQUIRE(slot_on_volume(site, idle).w_ms == 0);
  site.run_for(ms(1000));
  return idle;
}

void hold_and_wait(Site& site, Duration length) {
  plan_hold(site.d, length, false);
  REQUIRE(site.within(ms(10000), [&] { return site.d.marks["planned hold acknowledged"] > 0; }));
}

bool all_leased(Site& site) {
  return std::ranges::all_of(
      site.d.hosts, [&](const auto& host) { return slot_on_volume(site, *host).w_ms != 0; });
}

}  // namespace

TEST_CASE("a_planned_hold_outlasts_its_time_without_storage_and_keepers") {
  for_seeds(3, [](std::uint64_t seed) {
    Site site(leased_options(seed, 3, 3));
    site.bring_up_guests(1, ms(10000));
    auto& d = site.d;
    const auto started = d.qemus_started;
    hold_and_wait(site, ms(10000));
    site.strike_now(FaultKind::volume_outage, 0, ms(60000));
    stop_keeper(d, *d.hosts[1], ms(30000));
    site.run_for(ms(59000));
    CHECK(d.use.use == VolumeUse::held);
    CHECK(site.within(ms(20000), [&] { return all_leased(site); }));
    CHECK(d.marks["planned hold ends by time"] == 1);
    CHECK(d.marks["watchdog resets a host"] == 0);
    CHECK(d.marks["guest killed by the ladder"] == 0);
    CHECK(d.qemus_started == started);
  });
}

TEST_CASE("a_host_that_is_still_stopped_when_the_hold_ends_is_not_powered_off") {
  for_seeds(3, [](std::uint64_t seed) {
    Site site(leased_options(seed, 3, 3));
    site.bring_up_guests(1, ms(10000));
    auto& d = site.d;
    auto& stopped = *d.hosts[site.owns_lock(1) ? 2 : 1];
    const auto life = stopped.life;
    hold_and_wait(site, ms(5000));
    stop_keeper(d, stopped, ms(60000));
    d.kill_daemon(stopped);
    d.lose_corosync(stopped);
    site.run_for(ms(50000));
    CHECK(d.use.use == VolumeUse::in_use);
    CHECK(stopped.life == life);
    CHECK(d.verdicts.empty());
    CHECK(site.tells(0, "has not come back from a planned hold"));
  });
}

TEST_CASE("an_idle_host_is_no_problem_and_outlives_the_loss_of_the_volume") {
  for_seeds(3, [](std::uint64_t seed) {
    Site site(leased_options(seed, 3, 2));
    auto& idle = bring_up_with_idle_host(site);
    CHECK_FALSE(site.tells(0, "holds no lease"));
    const auto life = idle.life;
    const auto before = idle.incarnation;
    site.strike_now(FaultKind::storage_stall, 2, ms(40000));
    CHECK(site.within(ms(80000), [&] { return idle.incarnation != before; }));
    CHECK(site.within(ms(5000), [&] { return slot_on_volume(site, idle).w_ms != 0; }));
    CHECK(idle.life == life);
  });
}

TEST_CASE("a_failover_onto_an_idle_host_takes_no_longer") {
  for_seeds(3, [](std::uint64_t seed) {
    const auto failover = [seed](bool idles) {
      auto options = leased_options(seed, 3, 2);
      options.idles = idles;
      Site site(options);
      auto& d = site.d;
      site.bring_up_guests(1, ms(30000));
      REQUIRE(d.hosts[2]->ladder->idle() == idles);
      Time assigned = Time::max();
      d.on_verdict = [&](const Verdict&) { assigned = d.clock.now(); };
      d.hosts[0]->start_failures = 1000;
      site.strike_now(FaultKind::power_cut, 1, ms(0));
      REQUIRE(site.within(ms(20000), [&] { return d.runner(d.guests[1].id) == d.hosts[2].get(); }));
      CHECK(slot_on_volume(site, *d.hosts[2]).w_ms != 0);
      return d.clock.now() - assigned;
    };
    // Starts take a random time; waiting for two regular heartbeats would be seen beside that.
    CHECK(failover(true) < failover(false) + ms(400));
  });
}

TEST_CASE("an_idle_host_that_dies_without_a_bmc_holds_up_no_ride_out_and_no_move") {
  for_seeds(3, [](std::uint64_t seed) {
    auto options = leased_options(seed, 3, 2);
    options.ride_out = true;
    Site site(options);
    auto& d = site.d;
    bring_up_with_idle_host(site);
    site.strike_now(FaultKind::pull, 2, ms(0));
    REQUIRE(site.within(ms(20000), [&] { return d.marks["verdicts by released"] == 1; }));
    site.run_for(ms(2000));
    site.strike_now(FaultKind::volume_outage, 0, ms(40000));
    site.run_for(ms(55000));
    CHECK(d.marks["guest killed by the ladder"] == 0);
    site.strike_now(FaultKind::volume_move, 0, ms(0));
    CHECK(site.within(ms(10000), [&] { return d.marks["volume moved"] == 1; }));
  });
}

TEST_CASE("an_idle_host_whose_keeper_is_stopped_is_not_reset_and_not_waited_for") {
  for_seeds(3, [](std::uint64_t seed) {
    Site site(leased_options(seed, 3, 2));
    auto& d = site.d;
    auto& idle = bring_up_with_idle_host(site);
    const auto life = idle.life;
    const auto before = idle.incarnation;
    stop_keeper(d, idle, ms(30000));
    CHECK(site.within(ms(20000), [&] { return d.marks["verdicts by released"] == 1; }));
    CHECK(site.within(ms(60000), [&] { return idle.incarnation != before; }));
    CHECK(idle.life == life);
  });
}

TEST_CASE("an_idle_host_holds_up_no_guardian") {
  for_seeds(3, [](std::uint64_t seed) {
    auto options = leased_options(seed, 6, 2);
    options.domains = 2;
    Site site(options);
    auto& d = site.d;
    bring_up_with_idle_host(site);
    for (const std::size_t host : {0U, 1U, 2U}) site.strike_now(FaultKind::pull, host, ms(0));
    site.run_for(ms(1000));
    CHECK(site.within(ms(60000), [&] {
      return std::ranges::all_of(d.guests, [&](auto& one) { return d.runner(one.id) != nullptr; });
    }));
  });
}

}  // namespace wardom::sim::no_lease_cases
