// BMC addresses that reach other machines: no healthy host is powered off where GUIDs tell, and no
// hung host is called dead where they do not.
#include "test/sim/site.hpp"

namespace wardom::sim::wiring_cases {
namespace {

constexpr std::uint64_t kWiringSeeds = 3;

// Host 0 decides, host 1 is next in line.
struct Wired : Site {
  static Options options(std::uint64_t seed, bool anonymous, bool lease) {
    auto options = fast_options(seed, 5, 5);
    options.anonymous_bmcs = anonymous;
    options.lease = lease;
    return options;
  }
  Wired(std::uint64_t seed, bool anonymous, bool lease = false)
      : Site(options(seed, anonymous, lease)) {
    bring_up_guests(1, ms(5000));
    REQUIRE(owns_lock(0));
  }
  void swap(std::size_t one, std::size_t other) {
    d.swap_bmcs(*d.hosts[one], *d.hosts[other]);
    run_for(ms(2500));
  }
  bool dead(std::size_t host) {
    return d.verdict_seen(d.hosts[host]->id, d.hosts[host]->incarnation);
  }
  bool powered(std::size_t host) { return d.hosts[host]->powered; }
  // From the fault to the verdicts on these.
  Duration time_to_prove(const std::vector<std::size_t>& hosts) {
    const auto began = d.clock.now();
    REQUIRE(within(ms(30000), [&] {
      return std::ranges::all_of(hosts, [&](std::size_t host) { return dead(host); });
    }));
    return d.clock.now() - began;
  }
};

}  // namespace

TEST_CASE("a_bmc_with_another_hosts_guid_is_disabled_until_the_address_is_right") {
  for_seeds(kWiringSeeds, [](std::uint64_t seed) {
    Wired sim(seed, false);
    sim.swap(2, 3);
    CHECK(sim.tells(0, "which belongs to host 4", "host 3"));
    sim.strike_now(FaultKind::hang, 2, ms(60000));
    sim.run_for(ms(8000));
    CHECK(sim.d.marks["power-off ordered"] == 0);
    sim.d.power_off(*sim.d.hosts[3], false, kLateAfterOff);
    sim.run_for(ms(4000));
    CHECK_FALSE(sim.dead(2));
    sim.swap(2, 3);
    CHECK_FALSE(sim.tells(0, "is disabled"));
  });
}

TEST_CASE("no_verdict_when_another_host_falls_silent_by_the_power_off") {
  // Who hangs, and who is hit: a bystander, the decider, the next in line.
  const auto pair =
      GENERATE(table<std::size_t, std::size_t>({{2, 3}, {2, 0}, {2, 1}, {0, 1}, {0, 3}}));
  const auto hung = std::get<0>(pair);
  const auto hit = std::get<1>(pair);
  CAPTURE(hung, hit);
  for_seeds(kWiringSeeds, [&](std::uint64_t seed) {
    Wired sim(seed, true);
    sim.swap(hung, hit);
    sim.strike_now(FaultKind::hang, hung, ms(60000));
    REQUIRE(sim.within(ms(10000), [&] { return !sim.powered(hit); }));
    sim.run_for(ms(4000));
    CHECK_FALSE(sim.dead(hung));
    if (hung == 0 && hit == 1) return;  // nobody is left who has read that BMC on for certain
    const std::size_t asked = hung == 0 || hit == 0 ? 1 : 0;
    CHECK(sim.tells(asked, "host " + std::to_string(hit + 1) + " fell silent when"));
    // Switched on again, it is not hit a second time.
    sim.d.power_on(*sim.d.hosts[hit], ms(500));
    sim.run_for(ms(12000));
    CHECK_FALSE(sim.dead(hung));
    if (hit != 0) CHECK(sim.powered(hit));
  });
}

TEST_CASE("a_successor_waits_for_the_lease_where_the_decider_has_powered_itself_off") {
  for_seeds(kWiringSeeds, [](std::uint64_t seed) {
    Wired sim(seed, true, true);
    sim.swap(2, 0);
    std::map<HostId, Proof> proofs;
    sim.d.on_verdict = [&](const Verdict& verdict) { proofs[verdict.host] = verdict.proof; };
    // Hosts further down the line have not read both BMCs, and may try to power the decider off.
    sim.d.hosts[2]->bmc.deaf = true;
    sim.strike_now(FaultKind::hang, 2, ms(60000));
    REQUIRE(sim.within(ms(40000), [&] { return proofs.size() == 2; }));
    CHECK(proofs[HostId{1}] == Proof::lease_expired);
    CHECK(proofs[HostId{3}] != Proof::power_off);
    // Also after the hung host's reset and return.
    CHECK(sim.tells(1, "host 1 fell silent when", "host 3"));
  });
}

TEST_CASE("a_hung_host_with_the_right_bmc_is_powered_off_and_proved") {
  const bool anonymous = GENERATE(false, true);
  for_seeds(kWiringSeeds, [&](std::uint64_t seed) {
    Wired sim(seed, anonymous);
    CHECK(sim.tells(0, "cannot be verified", "host 3") == anonymous);
    sim.strike_now(FaultKind::hang, 2, ms(60000));
    REQUIRE(sim.within(ms(10000), [&] { return !sim.powered(2); }));
    CHECK(sim.time_to_prove({2}) < ms(600));
  });
}

TEST_CASE("a_power_cut_waits_for_no_witness") {
  const bool anonymous = GENERATE(false, true);
  const bool pulled = GENERATE(false, true);  // the second host's BMC goes with it
  const auto later = ms(GENERATE(0, 200, 450));
  for_seeds(kWiringSeeds, [&](std::uint64_t seed) {
    Wired sim(seed, anonymous);
    sim.d.power_off(*sim.d.hosts[2], false, kLateAfterOff);
    sim.d.clock.in(later, [&] { sim.d.power_off(*sim.d.hosts[3], pulled, kLateAfterOff); });
    const auto first = sim.time_to_prove({2});
    CHECK(first < ms(750));
    if (!pulled) CHECK(first + sim.time_to_prove({3}) < later + ms(750));
  });
}

}  // namespace wardom::sim::wiring_cases
