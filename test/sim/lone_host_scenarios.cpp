// Hosts that lack the state volume while others have it, and what an operator can say meanwhile.
#include <cstddef>
#include <cstdint>

#include "test/sim/harm_site.hpp"

namespace wardom::sim::lone_host_cases {
namespace {

using Verb = core::OutageCommand::Verb;

struct Lone : Harm {
  using Harm::Harm;

  void say(std::size_t at, Verb verb, HostId about = {}) {
    const Ticket ticket{1ULL << 62U};
    host(at).tended.insert(ticket.value);
    d.to_daemon(host(at), us(1), core::Input{core::OutageCommand{ticket, verb, about, kForEver}});
    run_for(ms(1000));
  }
  bool runs_elsewhere(std::size_t index) {
    const auto* runner = d.runner(d.guests[index].id);
    return runner != nullptr && runner != &host(index);
  }
  // All hosts lose their storage, and all but host 3 get it back.
  void leave_one_behind() {
    for (std::size_t i = 0; i < 3; ++i)
      strike_now(FaultKind::storage_stall, i, i == 2 ? kForEver : ms(20000));
    run_for(ms(20000));
  }
};

}  // namespace

TEST_CASE("a_host_that_loses_only_the_volume_keeps_its_guests_and_not_the_lock") {
  for_seeds(4, [&](std::uint64_t seed) {
    Lone site(seed, 2 + seed / 3);
    const auto lone = seed % 2;
    site.strike_now(FaultKind::volume_cut, lone, 2 * kMajority);
    site.run_for(ms(10000));
    CHECK(site.owns_lock(1 - lone));
    CHECK(site.tells(lone, "it keeps its guests, because at least one of them still works"));
    site.run_for(2 * kMajority);
    CHECK_FALSE(site.harmed());
    CHECK_FALSE(site.tells(lone, "state volume"));
    CHECK(site.d.unsettled_guests().empty());
  });
}

TEST_CASE("a_pulled_storage_cable_costs_no_more_than_the_lease") {
  for_seeds(4, [&](std::uint64_t seed) {
    Lone site(seed, 2 + seed / 3);
    site.strike_now(FaultKind::storage_stall, seed % 2, kForEver);
    CHECK(site.time_to_verdict(seed % 2) < site.lease() + ms(1500));
    CHECK(site.within(ms(15000), [&] { return site.runs_elsewhere(seed % 2); }));
  });
}

TEST_CASE("a_host_without_the_volume_gives_up_when_its_disks_go_too") {
  Lone site(1, 3);
  site.strike_now(FaultKind::volume_cut, 1, kForEver);
  site.run_for(ms(20000));
  site.d.guest_store.set_path(site.host(1), false);
  site.run_for(core::FailurePolicy{}.stall_after);
  CHECK_FALSE(site.harmed());
  CHECK(site.within(ms(30000), [&] { return site.runs_elsewhere(1); }));
}

TEST_CASE("disks_that_cannot_be_probed_count_as_lost_only_with_the_storage_network") {
  const bool cable = GENERATE(false, true);
  Lone site(1, 3);
  site.d.to_daemon(site.host(1), us(1), core::Input{core::DisksWaiting{{}, {site.d.guests[1].id}}});
  site.strike_now(FaultKind::volume_cut, 1, kForEver);
  if (cable) site.strike_now(FaultKind::cut_storage, 1, kForEver);
  CHECK(site.within(ms(30000), [&] { return site.runs_elsewhere(1); }) == cable);
  CHECK(site.harmed() == cable);
}

TEST_CASE("a_host_without_the_volume_learns_that_the_domain_is_disarmed") {
  Lone site(1, 3);
  site.leave_one_behind();
  site.run_for(ms(15000));
  site.command(0, core::Wish::disarm);
  site.run_for(kMajority);
  CHECK_FALSE(site.harmed());
}

TEST_CASE("a_guest_that_waits_for_a_record_is_named") {
  auto options = Harm::options(1, 3);
  options.guests = GENERATE(2U, 3U);  // the target has none, or one
  Lone site(options);
  const auto guest = site.d.guests[1].id;
  site.d.order_move(site.host(1), {Ticket{1ULL << 63U}, guest, site.host(2).id, kForEver});
  REQUIRE(site.within(ms(10000), [&] { return site.host(2).arrivals.contains(guest); }));
  site.strike_now(FaultKind::volume_cut, 2, ms(20000));
  site.run_for(ms(15000));
  CHECK(site.tells(2, "may be down or paused"));
  CHECK(site.within(ms(30000), [&] { return site.d.unsettled_guests().empty(); }));
  CHECK_FALSE(site.harmed());
}

TEST_CASE("a_source_without_the_volume_outlives_its_post_copy") {
  Lone site(1, 3);
  const auto guest = site.d.guests[1].id;
  core::MigrateGuest migrate{Ticket{1ULL << 63U}, guest, site.host(2).id, kForEver};
  migrate.spec.method = core::MigrationMethod::post_copy;
  site.d.order_move(site.host(1), migrate);
  REQUIRE(site.within(ms(10000), [&] { return site.host(2).partial.contains(guest); }));
  site.strike_now(FaultKind::volume_cut, 1, 3 * kMajority);
  site.run_for(2 * kMajority);
  CHECK_FALSE(site.tells(1, "may be"));
  if (GENERATE(false, true)) {
    site.strike_now(FaultKind::pull, 2, ms(0));
    site.run_for(ms(10000));
    CHECK(site.tells(1, "may be down or paused"));
    return;
  }
  site.run_for(2 * kMajority);
  CHECK_FALSE(site.harmed());
  CHECK(site.runs_elsewhere(1));
  CHECK(site.d.unsettled_guests().empty());
}

TEST_CASE("a_shutdown_that_cannot_be_recorded_is_named") {
  Lone site(1, 3);
  site.strike_now(FaultKind::volume_cut, 1, kForEver);
  site.run_for(ms(10000));
  site.d.stop_qemu(site.host(1), site.d.guests[1].id, port::StopCause::destroyed);
  site.run_for(ms(10000));
  CHECK(site.tells(1, "cannot record that"));
  CHECK_FALSE(site.harmed());
}

TEST_CASE("pacemaker_can_stop_a_guest_on_a_host_without_the_volume") {
  const bool another_works = GENERATE(false, true);
  Lone site(1, 3);
  if (another_works) {
    const auto second = site.d.guests[2].id;
    site.d.order_move(site.host(2), {Ticket{1ULL << 62U}, second, site.host(1).id, kForEver});
    REQUIRE(site.within(ms(20000), [&] { return site.d.runner(second) == &site.host(1); }));
    site.run_for(ms(2000));
  }
  auto& guest = site.d.guests[1];
  const auto stop = [&](GuestTruth& one) {
    const core::StopGuest asked{Ticket{1ULL << 63U}, one.id, one.name, ms(1000), ms(30000)};
    site.host(1).orders[asked.request.value] = {one.id, false, site.d.clock.now() + ms(30000)};
    site.d.to_daemon(site.host(1), us(1), core::Input{asked});
    site.run_for(ms(3000));
    return site.d.marks["guest stopped for Pacemaker"];
  };
  site.strike_now(FaultKind::volume_cut, 1, ms(240000));
  site.run_for(ms(10000));
  CHECK(stop(site.d.guests[0]) == 1);  // as after a start that has failed there
  CHECK(stop(guest) == 2);
  site.run_for(2 * core::FailurePolicy{}.stall_after);
  CHECK_FALSE(site.harmed());  // nobody wants it to run
  const auto start_elsewhere = [&] {
    site.d.order_start(site.host(2), guest);
    return site.within(ms(5000), [&] { return site.runs_elsewhere(1); });
  };
  CHECK_FALSE(start_elsewhere());
  CHECK(site.tells(1, "may be down or paused"));
  site.run_for(core::FailurePolicy{}.stall_after + ms(25000));
  // With nothing to lose the host fences itself, which frees the guest.
  CHECK(site.harmed() != another_works);
  CHECK(start_elsewhere() == site.harmed());
  site.run_for(ms(25000));
  CHECK(start_elsewhere());
}

TEST_CASE("records_may_be_outdated_after_a_daemon_that_never_read_its_table") {
  const bool restarted = GENERATE(false, true);
  Lone site(1, 3);
  site.strike_now(FaultKind::volume_cut, 1, kForEver);
  site.run_for(ms(10000));
  if (restarted) site.strike_now(FaultKind::daemon_kill, 1, ms(2000));
  site.run_for(ms(10000));
  CHECK(core::died_unrecorded(site.host(0).loop->member().evidence(), site.host(1).id,
                              site.host(1).incarnation) == restarted);
}

TEST_CASE("a_host_without_storage_keeps_its_guests_until_another_could_take_them") {
  Lone site(1, 2);
  site.strike_now(FaultKind::libvirt_away, 0, ms(30000));
  site.strike_now(FaultKind::storage_stall, 1, kForEver);
  site.run_for(ms(29000));
  CHECK_FALSE(site.harmed());
  CHECK(site.tells(1, "no other host could take them"));
  CHECK(site.within(ms(35000), [&] { return site.runs_elsewhere(1); }));
}

TEST_CASE("any_death_is_proved_by_its_lease_beside_a_host_without_the_volume") {
  const std::size_t hosts = GENERATE(3U, 5U);
  const std::size_t victim = GENERATE(0U, 1U, 2U);
  Lone site(1, hosts);
  site.strike_now(FaultKind::volume_cut, 0, kForEver);
  site.run_for(ms(15000));
  site.strike_now(FaultKind::pull, victim, ms(0));
  CHECK(site.time_to_verdict(victim) < site.lease() + ms(2500));
  CHECK(site.within(ms(15000), [&] { return site.all_run(); }));
  CHECK_FALSE(site.harmed());
}

TEST_CASE("after_an_outage_in_common_a_host_has_the_majority_timeout_to_return") {
  Lone site(1, 3);
  site.leave_one_behind();
  site.run_for(kMajority);
  CHECK_FALSE(site.harmed());
  CHECK(site.tells(2, "for a restart elsewhere"));
  CHECK(site.within(ms(45000), [&] { return site.runs_elsewhere(2); }));
}

TEST_CASE("a_hold_reaches_a_host_without_the_volume_over_the_network") {
  Lone site(1, 3);
  site.leave_one_behind();
  site.say(0, Verb::hold);
  site.run_for(2 * kMajority);
  CHECK_FALSE(site.harmed());
  site.say(1, Verb::resume);
  CHECK(site.within(kMajority + ms(45000), [&] { return site.runs_elsewhere(2); }));
}

TEST_CASE("hosts_under_a_hold_go_on_granting") {
  Lone site(1, 3);
  site.strike_now(FaultKind::volume_cut, 2, kForEver);
  site.run_for(ms(10000));
  site.strike_now(FaultKind::volume_move, 0, ms(0));
  site.run_for(ms(30000));
  CHECK_FALSE(site.harmed());
}

TEST_CASE("an_operator_who_keeps_a_host_off_stops_the_countdown") {
  Lone site(1, 3);
  site.strike_now(GENERATE(FaultKind::volume_outage, FaultKind::volume_cut), 1, kForEver);
  site.run_for(ms(10000));
  site.say(0, Verb::stays_off, site.host(2).id);
  CHECK_FALSE(site.tells(1, "must stay off"));
  site.strike_now(FaultKind::pull, 2, ms(0));
  site.run_for(ms(20000));
  CHECK(site.tells(1, "killed in at most"));
  site.say(0, Verb::stays_off, site.host(2).id);
  site.run_for(kMajority + ms(10000));
  CHECK(site.tells(1, "must stay off"));
  CHECK_FALSE(site.tells(1, "killed in"));
  CHECK_FALSE(site.tells(1, "silent on both links"));
  SECTION("the volume returns") {
    site.d.set_storage(site.host(0), true);
    site.run_for(ms(10000));
    CHECK(site.tells(1, "must stay off"));
    for (const auto& host : site.d.hosts) site.d.set_storage(*host, true);
  }
  SECTION("it is withdrawn") { site.say(1, Verb::resume); }
  SECTION("the host boots") {
    site.host(2).bmc.powered = true;
    site.d.power_on(site.host(2), ms(500));
  }
  site.run_for(ms(20000));
  CHECK_FALSE(site.tells(0, "must stay off"));
  CHECK_FALSE(site.tells(1, "must stay off"));
  CHECK_FALSE(site.harmed());
}

}  // namespace wardom::sim::lone_host_cases
