// At no moment do more than two running daemons hold a session with one BMC, and proofs by power
// are as quick as if every host polled every BMC.
#include <map>
#include <vector>

#include "libha/core/base/second_level.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::sessions_cases {
namespace {

constexpr std::uint64_t kSessionSeeds = 2;
constexpr std::size_t kHosts = 8;

// No lease, so only a BMC proves a death. Host 0 decides; hosts 1 and 2 follow in the line.
struct Polled : Site {
  static Options options(std::uint64_t seed, std::size_t hosts, std::size_t domains) {
    auto options = fast_options(seed, hosts, hosts);
    options.lease = false;
    options.domains = domains;
    return options;
  }
  explicit Polled(std::uint64_t seed, std::size_t hosts = kHosts, std::size_t domains = 1)
      : Site(options(seed, hosts, domains)) {
    bring_up_guests(1, ms(3000));
    REQUIRE(owns_lock(0));
    REQUIRE(d.hosts[0]->loop->member().level() >= kSecondLevel);
  }
  bool polls(std::size_t host, std::size_t bmc) const {
    return d.hosts[host]->loop && d.hosts[host]->hands->sessions.contains(d.hosts[bmc]->id);
  }
  void check_two_each() const {
    for (const auto& host : d.hosts) CHECK(d.sessions_with(host->id) == 2);
    CHECK(d.most_sessions == 2);
  }
  // From their power cut to the last of their verdicts.
  Duration cut_and_prove(const std::vector<std::size_t>& hosts) {
    const auto began = d.clock.now();
    for (const auto host : hosts) d.power_off(*d.hosts[host], false, kLateAfterOff);
    REQUIRE(within(ms(10000), [&] {
      return std::ranges::all_of(hosts, [&](std::size_t host) {
        return d.verdict_seen(d.hosts[host]->id, d.hosts[host]->incarnation);
      });
    }));
    return d.clock.now() - began;
  }
};

}  // namespace

TEST_CASE("daemons_that_start_at_once_open_two_sessions_with_each_bmc") {
  const auto shape =
      GENERATE(table<std::size_t, std::size_t>({{2, 1}, {3, 1}, {kHosts, 1}, {kHosts, 2}}));
  for_seeds(kSessionSeeds, [&](std::uint64_t seed) {
    const Polled sim(seed, std::get<0>(shape), std::get<1>(shape));
    CHECK(sim.d.most_sessions <= 2);
    for (const auto& host : sim.d.hosts)
      CHECK(sim.d.sessions_with(host->id) == (std::get<0>(shape) == 2 ? 1 : 2));
  });
}

TEST_CASE("pollers_that_die_alone_or_together_are_proved_by_power") {
  const auto dead = GENERATE(values<std::vector<std::size_t>>({{0}, {1}, {5}, {0, 1}, {0, 5}}));
  CAPTURE(dead);
  for_seeds(kSessionSeeds, [&](std::uint64_t seed) {
    Polled sim(seed);
    CHECK(sim.cut_and_prove(dead) < ms(1000));
    sim.run_for(ms(2000));
    CHECK(sim.d.most_sessions == 2);
  });
}

// The line changes whenever a rebooted host stops being young, and when the only old one dies.
TEST_CASE("the_decider_is_proved_by_power_at_any_moment_after_the_others_have_rebooted") {
  const auto pause = ms(GENERATE(range(3000, 12000, 500)));
  CAPTURE(whole_ms(pause));
  Polled sim(1);
  for (std::size_t host = 4; host > 0; --host) {
    sim.cut_and_prove({host});
    sim.d.power_on(*sim.d.hosts[host], ms(500));
    sim.run_for(host == 1 ? pause : ms(4500));
  }
  sim.cut_and_prove({0});
}

TEST_CASE("a_returning_host_takes_its_sessions_back_after_they_are_closed") {
  for_seeds(kSessionSeeds, [](std::uint64_t seed) {
    Polled sim(seed);
    sim.cut_and_prove({0});
    sim.d.power_on(*sim.d.hosts[0], ms(500));
    REQUIRE(sim.within(ms(20000), [&] { return sim.polls(0, 7); }));
    sim.run_for(ms(1500));
    sim.check_two_each();
    CHECK(sim.cut_and_prove({1}) < ms(1000));
  });
}

TEST_CASE("beside_two_lost_sessions_only_one_is_opened_until_they_expire") {
  Polled sim(1, 6);
  sim.cut_and_prove({0});
  sim.run_for(ms(2000));
  sim.cut_and_prove({1});
  sim.run_for(ms(5000));
  CHECK(sim.polls(2, 5));
  CHECK(sim.polls(3, 2));
  CHECK_FALSE(sim.polls(3, 5));
  CHECK(sim.within(ms(60000), [&] { return sim.polls(3, 5); }));
}

TEST_CASE("faults_that_change_the_line_add_no_session") {
  const auto kind = GENERATE(FaultKind::volume_outage, FaultKind::storage_stall,
                             FaultKind::daemon_kill, FaultKind::keeper_kill);
  const auto host = GENERATE(std::size_t{0}, std::size_t{1});
  CAPTURE(static_cast<int>(kind), host);
  Polled sim(1, 6);
  sim.strike_now(kind, host, ms(8000));
  sim.run_for(ms(22000));
  sim.check_two_each();
}

TEST_CASE("a_split_adds_no_lasting_session") {
  Polled sim(1, 6);
  sim.strike_now(FaultKind::cut_all, GENERATE(std::size_t{0}, std::size_t{4}), ms(20000));
  sim.run_for(ms(6000));
  for (const auto& host : sim.d.hosts) CHECK(sim.d.sessions_with(host->id) == 2);
}

TEST_CASE("later_candidates_leave_the_bmc_of_a_hung_decider_alone") {
  Polled sim(1);
  sim.d.hosts[0]->bmc.deaf = true;
  sim.strike_now(FaultKind::hang, 0, ms(60000));
  sim.run_for(ms(10000));
  CHECK(sim.polls(1, 0));
  CHECK(sim.d.most_sessions == 2);
}

TEST_CASE("every_host_knows_the_guids_of_bmcs_that_it_does_not_poll") {
  Site sim(Polled::options(1, 6, 1));
  sim.d.swap_bmcs(*sim.d.hosts[3], *sim.d.hosts[4]);
  sim.d.miswired[sim.d.hosts[5]->id] = sim.d.hosts[0]->id;  // a duplicate of the decider's own
  sim.run_for(ms(8000));
  for (std::size_t host = 0; host < sim.d.hosts.size(); ++host) {
    CAPTURE(host);
    CHECK(sim.tells(host, "which belongs to host 5", "host 4"));
    CHECK(sim.tells(host, "the BMC of host 1 reports the same system GUID", "host 6"));
  }
  CHECK(sim.d.most_sessions == 2);
}

}  // namespace wardom::sim::sessions_cases
