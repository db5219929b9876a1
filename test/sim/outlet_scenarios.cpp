// Hosts with outlets beside their BMCs: a dead BMC costs seconds, and no reading that is not backed
// by the same outlets' "on" proves anything.
#include "test/sim/site.hpp"

namespace wardom::sim::outlets_cases {
namespace {

constexpr std::uint64_t kOutletSeeds = 2;
constexpr std::size_t kVictim = 2;

// Host 0 decides. There is no lease, so only a power device can prove a death.
struct Fed : Site {
  static Options options(std::uint64_t seed, OutletFault fault) {
    auto options = fast_options(seed, 4, 4);
    options.lease = false;
    options.outlets = true;
    options.outlet_fault = fault;
    return options;
  }
  explicit Fed(std::uint64_t seed, OutletFault fault = OutletFault::none)
      : Site(options(seed, fault)) {
    bring_up_guests(1, ms(5000));
    REQUIRE(owns_lock(0));
  }
  Host& host(std::size_t index = kVictim) { return *d.hosts[index]; }
  bool dead(std::size_t index = kVictim) {
    return d.verdict_seen(host(index).id, host(index).incarnation);
  }
  void hang(std::size_t index = kVictim) { strike_now(FaultKind::hang, index, ms(600'000)); }
  std::uint64_t switched() { return d.marks["outlets switched off"]; }
};

}  // namespace

TEST_CASE("a_host_whose_bmc_is_dead_is_proved_at_its_outlets") {
  const std::size_t victim = GENERATE(0U, 2U);
  const bool pulled = GENERATE(false, true);
  CAPTURE(victim, pulled);
  for_seeds(kOutletSeeds, [&](std::uint64_t seed) {
    Fed sim(seed);
    sim.host(victim).bmc.reachable = false;
    if (pulled)
      sim.d.power_off(sim.host(victim), true, kLateAfterOff);
    else
      sim.hang(victim);
    // Three runs of the agent: the power-off and two readings.
    CHECK(sim.within(ms(4000) + 3 * sim.host().pdu.latency, [&] { return sim.dead(victim); }));
    CHECK(sim.switched() == 1);
  });
}

TEST_CASE("outlets_are_left_alone_where_the_bmc_proves_it") {
  const bool hangs = GENERATE(false, true);
  for_seeds(kOutletSeeds, [&](std::uint64_t seed) {
    Fed sim(seed);
    if (hangs)
      sim.hang();
    else
      sim.d.power_off(sim.host(), false, kLateAfterOff);
    CHECK(sim.within(ms(hangs ? 6000 : 1500), [&] { return sim.dead(); }));
    sim.run_for(ms(8000));
    CHECK(sim.switched() == 0);
  });
}

TEST_CASE("a_bmc_that_does_not_switch_gives_way_to_the_outlets") {
  for_seeds(kOutletSeeds, [](std::uint64_t seed) {
    Fed sim(seed);
    sim.host().bmc.deaf = true;
    sim.hang();
    CHECK(sim.within(ms(11'000), [&] { return sim.dead(); }));
    CHECK(sim.d.marks["power-off ordered"] >= 1);
    CHECK(sim.switched() == 1);
  });
}

TEST_CASE("a_living_host_is_fenced_at_its_outlets") {
  for_seeds(kOutletSeeds, [](std::uint64_t seed) {
    Fed sim(seed);
    sim.host().bmc.reachable = false;
    sim.host().pdu.latency = ms(seed == 1 ? 300 : 7000);
    sim.d.fence(sim.host(0), sim.host(), ms(50'000), false, false);
    CHECK(sim.within(ms(50'000), [&] { return sim.d.marks["fencings by power-off"] == 1; }));
  });
}

TEST_CASE("faulty_outlets_prove_nothing") {
  const auto fault =
      GENERATE(OutletFault::false_off, OutletFault::feed_nothing, OutletFault::one_stays_on);
  CAPTURE(fault);
  Fed sim(1, fault);
  // Only a BMC that answers can expose outlets that were confirmed wrongly.
  sim.host().bmc.deaf = true;
  sim.host().bmc.reachable = fault == OutletFault::feed_nothing;
  sim.hang();
  CHECK_FALSE(sim.within(ms(20'000), [&] { return sim.dead(); }));
  CHECK((sim.switched() > 0) == (fault != OutletFault::false_off));
}

TEST_CASE("outlets_that_lie_or_hang_are_named_and_prove_nothing") {
  const bool lies = GENERATE(false, true);
  Fed sim(1);
  sim.host().bmc.reachable = false;
  (lies ? sim.host().pdu.lies_off : sim.host().pdu.hangs) = true;
  REQUIRE(sim.within(ms(30'000), [&] {
    return sim.tells(0,
                     lies ? "outlets pdu:3 read off beside a life sign"
                          : "pdu:3, polled from host 1, cannot be read",
                     "host 3");
  }));
  sim.hang();
  CHECK_FALSE(sim.within(ms(15'000), [&] { return sim.dead(); }));
  CHECK(sim.switched() == 0);
}

TEST_CASE("the_storm_brake_holds_for_outlets_too") {
  Fed sim(1);
  for (const std::size_t index : {2U, 3U}) {
    sim.host(index).bmc.reachable = false;
    sim.hang(index);
  }
  sim.run_for(ms(20'000));
  CHECK(sim.switched() == 0);
}

TEST_CASE("only_the_decider_and_its_backup_poll_outlets_and_seldom") {
  Fed sim(1);
  sim.d.marks.clear();
  sim.run_for(ms(20'000));
  const auto runs = [&](int host) {
    return sim.d.marks["agents run by host " + std::to_string(host)];
  };
  CHECK(runs(1) >= 3 * 3);
  CHECK(runs(1) <= 3 * 5);
  CHECK(runs(2) >= 3 * 3);
  CHECK(runs(3) + runs(4) == 0);
}

TEST_CASE("drawn_faults_break_no_rule_where_hosts_have_outlets") {
  for_seeds(8, [](std::uint64_t seed) {
    auto options = options_of(seed);
    options.outlets = true;
    const auto outcome = run(options);
    INFO((outcome.violation ? outcome.violation->what : ""));
    CHECK_FALSE(outcome.violation.has_value());
  });
}

}  // namespace wardom::sim::outlets_cases
