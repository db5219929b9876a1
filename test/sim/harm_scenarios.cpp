// Faults that healthy hosts and their guests have to survive, and after which all comes back.
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "test/sim/harm_site.hpp"

namespace wardom::sim::harm_cases {

TEST_CASE("a_minority_that_fails_in_an_outage_harms_nobody_else") {
  const auto kind = GENERATE(FaultKind::power_cut, FaultKind::pull);
  const bool guarded = GENERATE(false, true);
  for_seeds(6, [&](std::uint64_t seed) {
    auto options = Harm::options(seed, seed % 2 == 0 ? 3 : 5);
    options.ride_out = !guarded;
    Harm site(options);
    site.strike_now(FaultKind::volume_outage, 0, ms(50000));
    site.run_for(ms(1000) * static_cast<int>(seed));
    for (std::size_t i = 0; i < options.hosts / 2; ++i)
      site.strike_now(kind, (seed / 2 + i) % options.hosts, ms(0));
    site.run_for(ms(50000));
    CHECK(site.within(ms(30000), [&] { return site.all_run(); }));
    CHECK_FALSE(site.harmed());
  });
}

TEST_CASE("a_daemon_that_restarts_in_an_outage_asks_and_grants_again") {
  for_seeds(4, [&](std::uint64_t seed) {
    Harm site(seed, 2 + seed % 2);
    site.strike_now(FaultKind::volume_outage, 0, ms(50000));
    site.run_for(ms(8000));
    for (std::size_t host = 0; host < site.d.hosts.size(); ++host) {  // the decider's write hangs
      site.strike_now(FaultKind::daemon_kill, host, ms(4000));
      site.run_for(ms(8000));
    }
    site.run_for(ms(50000));
    CHECK_FALSE(site.harmed());
    CHECK(site.d.unsettled_guests().empty());
  });
}

TEST_CASE("a_majority_extends_a_lease_only_for_its_timeout") {
  Harm site(1, 3);
  site.strike_now(FaultKind::volume_outage, 0, kForEver);
  site.run_for(2 * kMajority);
  site.strike_now(FaultKind::pull, 2, ms(0));
  site.run_for(kMajority);
  CHECK_FALSE(site.harmed());
  CHECK((site.tells(0, "killed in at most 4 s") || site.tells(0, "killed in at most 3 s")));
  CHECK(site.within(site.d.options.timing.feed_window, [&] { return site.harmed(); }));
}

TEST_CASE("status_tells_a_host_without_a_majority_how_soon_it_kills") {
  Harm site(1, 3);
  site.strike_now(FaultKind::volume_outage, 0, kForEver);
  site.run_for(ms(10000));
  CHECK(site.tells(2, "away for every host"));
  site.strike_now(FaultKind::cut_all, 2, kForEver);
  REQUIRE(site.within(ms(3000), [&] { return site.tells(2, "guests are killed in 1 s"); }));
  CHECK_FALSE(site.harmed());
  CHECK(site.within(ms(2100), [&] { return site.harmed(); }));
}

TEST_CASE("a_host_in_repair_limits_ride_out_and_status_tells_it") {
  Harm site(1, 3);
  CHECK_FALSE(site.limit(0));
  site.host(2).bmc.reachable = false;
  site.strike_now(FaultKind::shutdown, 2, kForEver);
  site.run_for(ms(40000));
  CHECK(site.limit(0) == kMajority);
  CHECK(site.tells(0,
                   "host 3 cannot extend the other hosts' leases: an outage of the volume of "
                   "more than 1m"));
  site.outage(ms(50000));
  CHECK_FALSE(site.harmed());
}

TEST_CASE("hosts_that_never_started_do_not_end_ride_out") {
  auto options = Harm::options(1, 5);
  options.guests = 3;
  Site site(options);
  site.d.power_off(*site.d.hosts[3], true, ms(0));
  site.d.power_off(*site.d.hosts[4], true, ms(0));
  site.bring_up_guests(1, ms(15000));
  site.strike_now(FaultKind::volume_outage, 0, ms(50000));
  site.run_for(ms(55000));
  CHECK(site.d.marks["guest killed by the ladder"] == 0);
}

TEST_CASE("in_a_domain_of_two_an_off_reading_is_a_grant") {
  for_seeds(4, [&](std::uint64_t seed) {
    Harm site(seed, 2);
    site.strike_now(FaultKind::volume_outage, 0, 3 * kMajority);
    site.run_for(ms(1000) * static_cast<int>(seed));
    site.strike_now(FaultKind::power_cut, seed % 2, ms(0));
    site.run_for(3 * kMajority);
    CHECK(site.within(ms(30000), [&] { return site.all_run(); }));
    CHECK_FALSE(site.harmed());
  });
}

TEST_CASE("off_readings_grant_again_after_a_stall_of_the_daemon") {
  auto options = Harm::options(1, 2);
  options.timing.feed_window = Timing{}.feed_window;
  Harm site(options, ms(30000));
  site.strike_now(FaultKind::volume_outage, 0, kForEver);
  site.strike_now(FaultKind::power_cut, 1, ms(0));
  site.run_for(ms(30000));
  site.strike_now(FaultKind::daemon_hang, 0, ms(4000));
  site.run_for(kMajority);
  CHECK_FALSE(site.harmed());
}

// The decider gives the lock up, and the volume goes as another host ballots for it.
TEST_CASE("a_ballot_that_hangs_holds_no_grant_back") {
  auto options = Harm::options(1, 3);
  options.majority = {};
  Harm site(options);
  site.strike_now(FaultKind::reads_fail, 0, ms(4500));
  const auto balloting = [](const auto& host) {
    return host->index != 0 && host->cares.at(Region::ballot).writer.awaited();
  };
  REQUIRE(site.within(ms(5000), [&] { return std::ranges::any_of(site.d.hosts, balloting); }));
  site.outage(ms(30000));
  CHECK_FALSE(site.harmed());
}

TEST_CASE("with_half_of_the_hosts_as_witnesses_a_lease_expires_after_d") {
  for_seeds(6, [&](std::uint64_t seed) {
    Harm site(seed, 2 + seed % 3);
    const auto victim = seed % 2;
    site.outage(ms(10000));
    site.strike_now(FaultKind::pull, victim, ms(0));
    CHECK(site.time_to_verdict(victim) < site.lease() + ms(1500));
  });
}

TEST_CASE("a_single_survivor_waits_for_the_majority_timeout_unless_bmcs_answer") {
  const bool answers = GENERATE(false, true);
  Harm site(1, 3);
  for (const std::size_t host : {1U, 2U})
    site.strike_now(answers ? FaultKind::power_cut : FaultKind::pull, host, ms(0));
  const auto took = site.time_to_verdict(1);
  CHECK((answers ? took < ms(2000) : took > site.lease() + kMajority));
  CHECK(site.within(ms(30000), [&] { return site.all_run(); }));
}

TEST_CASE("a_dead_host_is_a_witness") {
  Harm site(1, 3);
  site.strike_now(FaultKind::power_cut, 2, ms(0));
  site.run_for(ms(5000));
  site.strike_now(FaultKind::pull, 1, ms(0));
  CHECK(site.time_to_verdict(1) < site.lease() + ms(1500));
}

TEST_CASE("hosts_that_fell_silent_together_stay_on_when_one_returns_first") {
  auto options = Harm::options(1, 3);
  options.lease = false;
  Harm site(options);
  for (const std::size_t host : {1U, 2U})
    site.strike_now(FaultKind::hang, host, ms(5000) * static_cast<int>(host));
  site.run_for(ms(20000));
  CHECK_FALSE(site.harmed());
}

TEST_CASE("a_host_that_was_powered_off_is_powered_on_again_but_not_twice_in_an_hour") {
  const bool wanted = GENERATE(true, false);
  auto options = Harm::options(1, 3);
  options.lease = false;
  options.migrates = true;
  options.timing.power_on_again = wanted;
  Harm site(options);
  for (const bool first : {true, false}) {
    site.strike_now(FaultKind::hang, 2, kForEver);
    site.time_to_verdict(2);
    site.run_for(ms(40000));
    CHECK(site.host(2).powered == (wanted && first));
    if (!site.host(2).powered) break;
    // Only a host with a guest is powered off.
    const auto guest = site.d.guests[0].id;
    site.d.order_move(site.host(0), {Ticket{1ULL << 63}, guest, site.host(2).id, ms(120000)});
    REQUIRE(site.within(ms(120000), [&] { return site.d.runner(guest) == &site.host(2); }));
    site.run_for(ms(5000));
  }
}

TEST_CASE("outlets_that_were_switched_off_are_switched_on_again") {
  auto options = Harm::options(1, 3);
  options.lease = false;
  options.outlets = true;
  Harm site(options);
  site.host(2).bmc.reachable = false;
  site.strike_now(FaultKind::hang, 2, kForEver);
  site.time_to_verdict(2);
  CHECK_FALSE(site.host(2).powered);
  site.run_for(ms(40000));
  CHECK(site.host(2).powered);
  CHECK(site.d.marks["outlets switched on"] == 1);
}

TEST_CASE("a_move_whose_host_dies_ends_without_a_person") {
  const auto kind = GENERATE(FaultKind::power_cut, FaultKind::reset);
  std::map<std::string, std::uint64_t> marks;
  for_seeds(12, [&](std::uint64_t seed) {
    Harm site(seed, 3);
    site.strike_now(FaultKind::volume_move, 2, ms(0));
    site.run_for(ms(300) * static_cast<int>(seed));
    site.strike_now(kind, 2, kind == FaultKind::reset ? ms(2000) : ms(0));
    CHECK(site.within(ms(60000), [&] { return site.all_run(); }));
    CHECK(site.d.marks["guest killed by the ladder"] == 0);
    for (const auto& [mark, count] : site.d.marks) marks[mark] += count;
  });
  CHECK(marks["orphaned move undone"] > 0);
  CHECK(marks["orphaned move completed"] > 0);
}

TEST_CASE("a_host_stays_off_if_a_fence_request_says_so") {
  const auto asked_after = GENERATE(ms(500), ms(8000));
  auto options = Harm::options(1, 3);
  options.lease = false;
  Harm site(options);
  site.strike_now(FaultKind::hang, 2, kForEver);
  site.run_for(asked_after);
  site.d.fence(site.host(1), site.host(2), ms(30000), false, false);
  site.run_for(ms(40000));
  CHECK_FALSE(site.host(2).powered);
}

TEST_CASE("a_fence_request_outlasts_an_outage_in_which_nobody_decides") {
  for_seeds(4, [&](std::uint64_t seed) {
    Harm site(seed, 3);
    site.strike_now(FaultKind::power_cut, 2, ms(0));
    site.run_for(ms(5000));
    site.strike_now(FaultKind::volume_outage, 0, ms(20000));
    site.run_for(ms(2000));
    site.d.fence(site.host(seed % 2), site.host(2), ms(60000), false, false);
    CHECK(site.within(ms(50000), [&] { return site.d.marks["fencings by power-off"] == 1; }));
  });
}

TEST_CASE("guests_run_again_after_a_loss_of_power_without_leases") {
  for_seeds(3, [&](std::uint64_t seed) {
    auto options = Harm::options(seed, 3);
    options.lease = false;
    Harm site(options);
    for (std::size_t host = 0; host < 3; ++host)
      site.strike_now(FaultKind::power_cut, host, ms(5000));
    CHECK(site.within(ms(60000), [&] { return site.all_run(); }));
  });
}

TEST_CASE("no_majority_timeout_is_waited_for_a_host_that_has_booted_again") {
  Harm site(1, 3);
  const auto boot = site.host(1).incarnation;
  for (const std::size_t host : {0U, 1U}) site.strike_now(FaultKind::power_cut, host, ms(0));
  site.strike_now(FaultKind::pull, 2, ms(0));
  site.d.power_on(site.host(0), ms(500));
  site.run_for(ms(3000));
  site.d.power_on(site.host(1), ms(500));
  CHECK(site.within(kMajority / 2, [&] { return site.d.verdict_seen(site.host(1).id, boot); }));
}

TEST_CASE("guests_run_again_although_the_last_survivor_stays_off") {
  const bool identified = GENERATE(true, false);
  auto options = Harm::options(1, 3);
  options.anonymous_bmcs = !identified;
  Harm site(options);
  for (std::size_t host = 0; host < 3; ++host) {
    site.strike_now(FaultKind::power_cut, host, ms(0));
    site.run_for(ms(20000));
  }
  for (std::size_t host = 0; host < 2; ++host) site.d.power_on(site.host(host), ms(500));
  CHECK(site.within(ms(60000), [&] { return site.all_run(); }) == identified);
}

}  // namespace wardom::sim::harm_cases
