// What people are told (core::Event): each change once, whoever sees it, and by a host that can
// know.
#include "test/sim/site.hpp"

namespace wardom::sim::told_cases {
namespace {

using core::Event;

constexpr std::uint64_t kSeeds = 12;

struct Told : Site {
  explicit Told(std::uint64_t seed) : Told(fast_options(seed, 4, 4)) {}
  explicit Told(const Options& options) : Site(options) {
    bring_up_guests(1, ms(8000));
    d.told.clear();
  }
  // So many hosts have told it of that one, or of that guest.
  std::size_t times(Event event, std::size_t host) const {
    return static_cast<std::size_t>(std::count_if(
        d.told.begin(), d.told.end(),
        [&](const auto& one) { return one.event == event && one.host == d.hosts[host]->id; }));
  }
  std::size_t times(Event event, const GuestTruth& guest) const {
    return static_cast<std::size_t>(std::count_if(
        d.told.begin(), d.told.end(),
        [&](const auto& one) { return one.event == event && one.guest == guest.id; }));
  }
};

}  // namespace

TEST_CASE("a_hosts_death_and_return_are_told_once") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Told site(seed);
    const std::size_t victim = seed % 4;  // the lock's owner at times
    const auto& guest = site.d.guests[victim];
    site.strike_now(FaultKind::power_cut, victim, ms(60000));
    REQUIRE(site.within(ms(20000), [&] { return site.times(Event::guest_restarted, guest) > 0; }));
    site.run_for(ms(5000));
    // A death that is proved at once is no suspicion.
    const auto suspected = site.times(Event::host_suspected, victim);
    CHECK(suspected <= 1);
    CHECK(site.times(Event::host_dead, victim) == 1);
    CHECK(site.times(Event::guest_restarted, guest) == 1);
    CHECK(site.times(Event::host_recovered, victim) == 0);
    REQUIRE(site.within(ms(90000), [&] { return site.times(Event::host_recovered, victim) > 0; }));
    site.run_for(ms(10000));
    CHECK(site.times(Event::host_recovered, victim) == 1);
    CHECK(site.times(Event::host_suspected, victim) == suspected);
    CHECK(site.times(Event::host_dead, victim) == 1);
    for (std::size_t other = 0; other < 4; ++other) {
      if (other == victim) continue;
      CHECK(site.times(Event::host_suspected, other) == 0);
      CHECK(site.times(Event::link_lost, other) == 0);
      CHECK(site.times(Event::guest_restarted, site.d.guests[other]) == 0);
    }
  });
}

TEST_CASE("a_host_that_is_cut_off_and_returns_is_told_once") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Told site(seed);
    const std::size_t victim = seed % 4;
    site.strike_now(FaultKind::cut_all, victim, ms(10000));
    site.run_for(ms(20000));
    CHECK(site.times(Event::host_suspected, victim) == 1);
    CHECK(site.times(Event::host_recovered, victim) == 1);
    CHECK(site.times(Event::host_dead, victim) == 0);
  });
}

TEST_CASE("a_lost_link_is_told_by_the_host_whose_it_is") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Told site(seed);
    const std::size_t victim = seed % 4;
    site.strike_now(FaultKind::cut_mgmt, victim, ms(12000));
    REQUIRE(site.within(ms(2000), [&] { return site.times(Event::link_lost, victim) > 0; }));
    REQUIRE(site.within(ms(14000), [&] { return site.times(Event::link_back, victim) > 0; }));
    site.run_for(ms(10000));
    CHECK(site.d.told.size() == 2);
    for (const auto& one : site.d.told) CHECK(one.by == one.host);
  });
}

TEST_CASE("a_wardomd_that_dies_is_no_dead_host") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Told site(seed);
    const std::size_t victim = seed % 4;
    site.d.kill_daemon(*site.d.hosts[victim]);
    REQUIRE(site.within(ms(5000), [&] { return site.times(Event::daemon_lost, victim) > 0; }));
    site.run_for(ms(1000));
    CHECK(site.times(Event::host_suspected, victim) == 0);
    CHECK(site.times(Event::daemon_lost, victim) == 1);
  });
}

// Its host has released it and gives it up itself, so that no verdict tells what has become of it.
TEST_CASE("a_guest_that_the_ladder_has_killed_is_told_when_it_runs_again") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    auto options = fast_options(seed, 4, 4);
    options.lease = options.stays_up = true;
    Told site(options);
    site.strike_now(FaultKind::volume_outage, 0, ms(25000));
    site.run_for(ms(60000));
    for (const auto& guest : site.d.guests) CHECK(site.times(Event::guest_restarted, guest) == 1);
  });
}

TEST_CASE("a_guest_that_is_shut_down_or_crashes_is_told_by_its_host") {
  Told site(3);
  auto& stopped = site.d.guests[0];
  auto& crashed = site.d.guests[1];
  site.d.admin_shutdown(stopped);
  site.d.stop_qemu(*site.d.hosts[1], crashed.id, port::StopCause::crashed);
  site.run_for(ms(2000));
  CHECK(site.times(Event::guest_shut_down, stopped) == 1);
  CHECK(site.times(Event::guest_failed, crashed) == 1);
  CHECK(site.times(Event::guest_shut_down, crashed) == 0);
}

}  // namespace wardom::sim::told_cases
