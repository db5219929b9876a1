// Hosts that hang with their power on, beside a corosync with its default times.
#include <cstddef>
#include <cstdint>
#include <optional>

#include "test/sim/site.hpp"

namespace wardom::sim::hang_cases {
namespace {

constexpr std::uint64_t kHangSeeds = 3;
const Duration kPowerOffAfter = power_off_wait(timing_of(Profile::fast));
constexpr Duration kForEver = ms(600000);

// Host 0 decides. No host has a watchdog, so only a power-off ends a hang.
struct Hung : Site {
  static Options options(std::uint64_t seed, std::size_t hosts, std::optional<Duration> after,
                         bool quorum) {
    auto options = fast_options(seed, hosts, hosts);
    options.timing.power_off_after = after;
    options.isolation = IsolationResponse::leave;
    options.quorum = quorum;
    options.token = ms(3000 + 650 * (static_cast<int>(hosts) - 2));
    return options;
  }
  Hung(std::uint64_t seed, std::size_t hosts, std::optional<Duration> after = std::nullopt,
       bool quorum = false)
      : Site(options(seed, hosts, after, quorum)) {
    bring_up_guests(1, ms(8000));
    REQUIRE(owns_lock(0));
  }
  void hang(std::size_t host, Duration time = kForEver) {
    hung_at = d.clock.now();
    strike_now(FaultKind::hang, host, time);
  }
  Duration since_hang() const { return d.clock.now() - hung_at; }
  bool orders_off_within(Duration time) {
    return within(time, [&] { return d.marks["power-off ordered"] > 0; });
  }
  Duration time_to_verdict(std::size_t host) {
    const auto& victim = *d.hosts[host];
    REQUIRE(within(ms(30000), [&] { return d.verdict_seen(victim.id, victim.incarnation); }));
    return since_hang();
  }
  Time hung_at{0};
};

}  // namespace

TEST_CASE("a_hung_host_is_recovered_before_corosync_drops_it") {
  const auto hosts = GENERATE(as<std::size_t>{}, 3, 4, 8);
  const auto victim = GENERATE(as<std::size_t>{}, 0, 2);
  const bool quorum = GENERATE(false, true);
  CAPTURE(hosts, victim, quorum);
  for_seeds(kHangSeeds, [&](std::uint64_t seed) {
    Hung sim(seed, hosts, std::nullopt, quorum);
    sim.hang(victim);
    REQUIRE_FALSE(sim.orders_off_within(kPowerOffAfter));
    CHECK(sim.tells(victim == 0 ? 1 : 0, "silent for 3s (timing.power_off_after)"));
    CHECK(sim.time_to_verdict(victim) < kPowerOffAfter + ms(1000));
    CHECK(sim.within(ms(2000), [&] { return sim.d.runner(sim.d.guests[victim].id) != nullptr; }));
    CHECK(sim.d.hosts[1]->ring.test(victim));
    CHECK(sim.d.marks["a ring hurried"] == 0);
  });
}

TEST_CASE("a_hung_host_is_recovered_without_any_corosync") {
  const auto victim = GENERATE(as<std::size_t>{}, 0, 2);
  Hung sim(1, 4, std::nullopt, true);
  for (auto& host : sim.d.hosts) sim.d.lose_corosync(*host);
  sim.run_for(ms(3000));
  sim.hang(victim);
  CHECK(sim.time_to_verdict(victim) < kPowerOffAfter + ms(1000));
  CHECK(sim.within(ms(2000), [&] { return sim.d.runner(sim.d.guests[victim].id) != nullptr; }));
}

TEST_CASE("pauses_shorter_than_the_limit_harm_nobody") {
  const auto hosts = GENERATE(as<std::size_t>{}, 4, 8);
  for_seeds(kHangSeeds, [&](std::uint64_t seed) {
    Hung sim(seed, hosts);
    const auto started = sim.d.qemus_started;
    for (std::size_t host = 0; host < 4; ++host) {
      sim.hang(host, kPowerOffAfter - ms(10));
      CHECK_FALSE(sim.orders_off_within(ms(4030)));
    }
    CHECK(sim.d.verdicts.empty());
    CHECK(sim.d.qemus_started == started);
  });
}

TEST_CASE("time_for_a_crash_dump_is_kept_although_corosync_has_dropped_the_host") {
  const auto [hosts, victim] = GENERATE(table<std::size_t, std::size_t>({{2, 1}, {4, 0}, {4, 1}}));
  CAPTURE(hosts, victim);
  Hung sim(1, hosts, ms(120000), true);
  sim.hang(victim);
  CHECK_FALSE(sim.orders_off_within(ms(120000)));
  CHECK(sim.orders_off_within(ms(3000)));
  CHECK(sim.time_to_verdict(victim) < ms(125000));
}

TEST_CASE("a_peer_that_returns_does_not_begin_the_wait_anew") {
  Hung sim(1, 5, ms(30000));
  sim.d.kill_daemon(*sim.d.hosts[4]);
  sim.run_for(ms(2000));
  sim.hang(2);
  sim.run_for(ms(25000));
  sim.d.start_daemon(*sim.d.hosts[4]);
  CHECK(sim.orders_off_within(ms(7000)));
}

TEST_CASE("a_stall_of_the_observer_costs_no_more_than_its_length") {
  const auto victim = GENERATE(as<std::size_t>{}, 0, 2);
  const auto stall = ms(GENERATE(1200, 2400));
  const auto begins = ms(GENERATE(0, 1000, 2900));
  CAPTURE(victim, whole_ms(stall), whole_ms(begins));
  for_seeds(kHangSeeds, [&](std::uint64_t seed) {
    Hung sim(seed, 4);
    sim.hang(victim);
    sim.run_for(begins);
    sim.strike_now(FaultKind::daemon_hang, victim == 0 ? 1 : 0, stall);
    // After a stall the slot is watched anew for disk_silent_after.
    CHECK(sim.time_to_verdict(victim) < kPowerOffAfter + stall + ms(2000));
  });
}

TEST_CASE("corosync_is_waited_for_where_the_hosts_word_is_not_enough") {
  for_seeds(kHangSeeds, [](std::uint64_t seed) {
    const auto waits = [](Hung& sim, std::size_t victim, const char* why) {
      CAPTURE(why);
      CHECK_FALSE(sim.orders_off_within(sim.d.options.token * 2 - sim.since_hang()));
      CHECK(sim.tells(0, why));
      sim.time_to_verdict(victim);
    };
    Hung pair(seed, 2, std::nullopt, true);
    pair.hang(1);
    waits(pair, 1, "; corosync still counts it");

    Hung few(seed, 4);
    few.d.kill_daemon(*few.d.hosts[3]);
    few.run_for(ms(3000));
    few.hang(2);
    waits(few, 2, "only 2 of 4 hosts say");

    Hung outage(seed, 4);
    outage.strike_now(FaultKind::volume_outage, 0, ms(2000));
    outage.hang(2);
    waits(outage, 2, "not been heard since the state volume was away");
  });
}

TEST_CASE("a_host_that_was_heard_after_an_outage_is_powered_off_in_time") {
  for_seeds(kHangSeeds, [](std::uint64_t seed) {
    Hung sim(seed, 4);
    sim.strike_now(FaultKind::volume_outage, 0, ms(4000));
    sim.run_for(ms(6000));
    sim.hang(2);
    CHECK(sim.time_to_verdict(2) < kPowerOffAfter + ms(1000));
  });
}

TEST_CASE("every_veto_outlasts_the_wait") {
  Hung sim(GENERATE(as<std::uint64_t>{}, 1, 2), 8);
  auto& d = sim.d;
  SECTION("two hosts fall silent together") {
    sim.hang(2);
    sim.hang(3);
  }
  SECTION("one member hears it") {
    for (std::size_t other = 0; other < 7; ++other)
      if (other != 2) strike(d, {0, Time{0}, FaultKind::cut_pair, 2, other, kForEver});
    sim.strike_now(FaultKind::storage_stall, 2, kForEver);
  }
  SECTION("a member beyond a split hears it") {
    for (const std::size_t apart : {6U, 7U})
      for (std::size_t other = 0; other < 6; ++other)
        strike(d, {0, Time{0}, FaultKind::cut_pair, apart, other, kForEver});
    sim.run_for(ms(1500));
    sim.strike_now(FaultKind::storage_stall, 7, ms(4000));
  }
  SECTION("its wardomd is down and its storage stalls") {
    d.kill_daemon(*d.hosts[2]);
    sim.run_for(ms(3000));
    sim.strike_now(FaultKind::storage_stall, 2, ms(4000));
  }
  SECTION("its slot grows") { sim.strike_now(FaultKind::cut_all, 2, kForEver); }
  SECTION("it owns no guest") {
    d.unprotect(*d.hosts[2], d.guests[2]);
    sim.run_for(ms(2000));
    sim.hang(2);
  }
  SECTION("the volume is away") {
    sim.hang(2);
    sim.run_for(ms(2900));
    sim.strike_now(FaultKind::volume_outage, 0, kForEver);
  }
  SECTION("the volume is held") {
    plan_hold(d, kForEver, false);
    REQUIRE(sim.within(ms(20000), [&] { return d.marks["planned hold acknowledged"] > 0; }));
    sim.hang(2);
  }
  SECTION("it fell silent under a hold that is over") {
    plan_hold(d, ms(5000), false);
    REQUIRE(sim.within(ms(20000), [&] { return d.marks["planned hold acknowledged"] > 0; }));
    sim.hang(2);
    REQUIRE(sim.within(ms(60000), [&] { return d.use.use == VolumeUse::in_use; }));
  }
  CHECK_FALSE(sim.orders_off_within(ms(25000)));
}

TEST_CASE("a_third_hung_host_within_ten_minutes_is_left_on") {
  Hung sim(1, 8);
  for (const std::size_t victim : {2U, 3U}) {
    sim.hang(victim);
    sim.time_to_verdict(victim);
    sim.run_for(ms(3000));
  }
  sim.hang(4);
  sim.run_for(ms(25000));
  CHECK(sim.d.hosts[4]->powered);
  CHECK(sim.tells(0, "2 other hosts were powered off"));
}

}  // namespace wardom::sim::hang_cases
