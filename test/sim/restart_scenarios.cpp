// A restart of either daemon, or the other host's boot, changes no outcome.
#include <cstddef>
#include <cstdint>

#include "test/sim/harm_site.hpp"

namespace wardom::sim::restart_cases {

constexpr Ticket kRequest{1ULL << 63U};
constexpr Duration kBoot = 2 * kMajority;
constexpr Duration kBeyondAllTimeouts = kBoot + ms(20000);

struct Restarts : Harm {
  static Options slow_boots(std::uint64_t seed, std::size_t hosts) {
    auto options = Harm::options(seed, hosts);
    options.boot_timeout = kBoot;
    return options;
  }
  Restarts(std::uint64_t seed, std::size_t hosts) : Harm(slow_boots(seed, hosts)) {}

  void set_storage(bool ok) {
    for (auto& one : d.hosts) d.set_storage(*one, ok);
    run_for(ms(5000));
  }
  void submit(std::size_t index, const core::Input& command) {
    host(index).tended.insert(kRequest.value);
    d.to_daemon(host(index), us(10), command);
    run_for(ms(1000));
  }
  void restart_both(std::size_t index) {
    for (const auto kind : {FaultKind::daemon_restart, FaultKind::keeper_restart}) {
      strike_now(kind, index, ms(300));
      run_for(ms(3000));
    }
  }
  void check_outlasts_outage() {
    run_for(kBeyondAllTimeouts);
    set_storage(true);
    CHECK(within(ms(40000), [&] { return all_run(); }));
    CHECK_FALSE(harmed());
  }
};

TEST_CASE("both_daemons_restart_on_every_host_in_an_outage") {
  for_seeds(4, [](std::uint64_t seed) {
    Restarts site(seed, 2 + seed % 2);
    site.set_storage(false);
    for (std::size_t host = 0; host < site.d.hosts.size(); ++host) site.restart_both(host);
    CHECK_FALSE(site.limit(0));
    site.check_outlasts_outage();
  });
}

TEST_CASE("a_restarted_daemon_still_leaves_a_dead_host_unasked") {
  Restarts site(1, 2);
  site.strike_now(FaultKind::pull, 1, ms(0));
  site.time_to_verdict(1);
  site.run_for(ms(10000));
  site.strike_now(FaultKind::daemon_restart, 0, ms(1500));
  site.run_for(ms(1000));
  site.set_storage(false);
  site.restart_both(0);
  site.check_outlasts_outage();
}

TEST_CASE("a_restarted_daemon_still_takes_off_readings_for_grants") {
  Restarts site(1, 2);
  site.set_storage(false);
  site.strike_now(FaultKind::power_cut, 1, ms(0));
  site.run_for(ms(20000));
  site.restart_both(0);
  site.restart_both(0);
  site.check_outlasts_outage();
}

TEST_CASE("a_restarted_daemon_still_knows_that_a_host_stays_off") {
  Restarts site(1, 2);
  site.set_storage(false);
  site.strike_now(FaultKind::pull, 1, ms(0));
  site.run_for(ms(10000));
  core::OutageCommand command;
  command.request = kRequest;
  command.verb = core::OutageCommand::Verb::stays_off;
  command.host = site.host(1).id;
  site.submit(0, command);
  site.restart_both(0);
  site.run_for(kBeyondAllTimeouts);
  CHECK_FALSE(site.harmed());
}

TEST_CASE("a_host_that_alone_lacks_the_volume_gives_up_after_a_restart_only_without_disks") {
  const auto restart = GENERATE(FaultKind::daemon_restart, FaultKind::keeper_restart);
  const bool cable = GENERATE(false, true);
  Restarts site(1, 3);
  site.strike_now(FaultKind::volume_cut, 2, kForEver);
  site.run_for(ms(5000));
  site.strike_now(restart, 2, ms(300));
  if (cable)
    for (const auto kind : {FaultKind::storage_stall, FaultKind::cut_storage})
      site.strike_now(kind, 2, kForEver);
  site.run_for(kBeyondAllTimeouts);
  CHECK(site.all_run());
  CHECK(site.host(2).has_qemu(site.d.guests[2].id) == !cable);
}

TEST_CASE("the_other_of_two_hosts_boots_in_an_outage") {
  const auto off_for = GENERATE(ms(1), kBeyondAllTimeouts);
  for_seeds(2, [&](std::uint64_t seed) {
    Restarts site(seed, 2);
    auto& other = site.host(seed % 2);
    site.set_storage(false);
    site.d.power_off(other, false, ms(0));
    site.run_for(off_for);
    site.d.power_on(other, kBoot - ms(5000));
    site.run_for(ms(20000));
    site.restart_both(1 - other.index);
    site.run_for(kBoot);
    site.check_outlasts_outage();
  });
}

TEST_CASE("one_of_three_hosts_grants_after_a_boot_in_the_outage") {
  Restarts site(1, 3);
  site.set_storage(false);
  site.d.power_off(site.host(2), false, ms(0));
  site.d.power_on(site.host(2), kMajority / 2);
  site.run_for(kMajority);
  CHECK_FALSE(site.limit(0));
  site.check_outlasts_outage();
}

TEST_CASE("a_long_grant_ends_when_status_says_and_before_its_giver_judges") {
  Restarts site(1, 2);
  site.set_storage(false);
  site.host(0).bmc.reachable = false;
  site.strike_now(FaultKind::cut_all, 0, kForEver);
  site.d.set_storage(site.host(1), true);
  site.run_for(kBoot);
  CHECK_FALSE(site.harmed());
  CHECK(site.within(ms(3000), [&] { return site.tells(0, "guests are killed in 1 s"); }));
  CHECK(site.within(ms(2100), [&] { return site.harmed(); }));
  CHECK(site.time_to_verdict(0) < site.lease() + ms(3000));
}

TEST_CASE("a_restart_after_the_other_hosts_death_does_not_wait_for_the_boot_timeout") {
  Restarts site(1, 2);
  site.outage(ms(10000));
  site.strike_now(FaultKind::pull, 1, ms(0));
  site.strike_now(FaultKind::daemon_restart, 0, ms(300));
  CHECK(site.time_to_verdict(1) < site.lease() + ms(3000));
}

TEST_CASE("a_guest_that_obeys_a_cancelled_stop_starts_again_after_a_restart") {
  const auto obeys_after = GENERATE(ms(100), ms(5000));
  Restarts site(1, 3);
  for (auto& host : site.d.hosts) host->deaf_guests = 1000;
  site.command(0, core::Wish::shut_down, kNoHost, {}, std::chrono::minutes{10});
  site.submit(1, core::GuestCommand{kRequest, site.d.guests[1].id, core::GuestVerb::park, kForEver,
                                    kForEver, "root"});
  REQUIRE(site.d.marks["guest asked to shut down"] == 1);
  site.command(0, core::Wish::arm);
  site.run_for(ms(3000));
  site.strike_now(FaultKind::daemon_restart, 1, ms(500));
  site.run_for(obeys_after);
  site.d.stop_qemu(site.host(1), site.d.guests[1].id, port::StopCause::guest_shutdown);
  // A new daemon waits out L_late, and the decider 10 s more for an operator's start.
  CHECK(site.within(ms(25000), [&] { return site.all_run(); }));
}

}  // namespace wardom::sim::restart_cases
