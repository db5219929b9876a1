// What is written on the volume while no beat tells of it, or on a volume that is in use no more.
#include "libha/core/member/volume_poller.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::unheard_cases {

TEST_CASE("a_guest_runs_where_it_has_arrived_though_its_source_is_not_heard_again") {
  for_seeds(6, [](std::uint64_t seed) {
    auto options = fast_options(seed, 3, 2);
    options.lease = false;  // nothing will prove the source dead
    Site site(options);
    site.bring_up_guests(1, ms(10000));
    auto& d = site.d;
    auto& guest = d.guests[1];
    auto& source = *d.hosts[1];
    auto& destination = *d.hosts[2];
    REQUIRE_FALSE(site.owns_lock(destination.index));  // a decider reads all tables anyway
    const auto sent = [&] { return !source.has_qemu(guest.id) && source.sending.empty(); };
    for (int tries = 0; tries < 10 && !site.within(ms(5000), sent); ++tries)
      d.order_move(source, guest, destination);
    REQUIRE(sent());
    site.strike_now(FaultKind::cut_all, source.index, ms(60000));
    site.run_for(ms(100));
    site.strike_now(FaultKind::pull, source.index, ms(0));
    CHECK(site.within(ms(2000), [&] { return d.runner(guest.id) == &destination; }));
  });
}

TEST_CASE("a_guest_that_was_protected_on_an_unheard_host_is_not_started_by_hand_here") {
  for_seeds(6, [](std::uint64_t seed) {
    Site site(fast_options(seed, 3, 2));
    site.bring_up_guests(1, ms(10000));
    auto& d = site.d;
    auto& guest = d.guests[1];
    auto& owner = *d.hosts[1];
    auto& other = *d.hosts[2];
    d.unprotect(owner, guest);
    site.run_for(ms(1000));
    REQUIRE(d.hook_allows(other, guest.id, core::HookOp::prepare));
    strike(d, {0, Time{0}, FaultKind::cut_pair, owner.index, other.index, ms(60000)});
    site.run_for(ms(10000));
    d.protect(owner, guest);
    REQUIRE(site.within(ms(8000), [&] { return guest.is_protected; }));
    site.run_for(core::kRereadInterval + ms(100));
    REQUIRE_FALSE(site.owns_lock(other.index));
    CHECK_FALSE(d.hook_allows(other, guest.id, core::HookOp::prepare));
  });
}

TEST_CASE("a_guest_that_was_started_again_unheard_is_recovered_as_one_that_is_wanted") {
  for_seeds(12, [](std::uint64_t seed) {
    Site site(fast_options(seed, 3, 2));
    site.bring_up_guests(1, ms(20000));
    auto& d = site.d;
    auto& owner = *d.hosts[site.owns_lock(1) ? 0 : 1];
    auto& heir = *d.hosts[2];
    auto& guest = d.guests[owner.index];
    d.hosts[1 - owner.index]->start_failures = 1000;
    d.admin_shutdown(guest);
    site.run_for(ms(1000));
    strike(d, {0, Time{0}, FaultKind::cut_pair, owner.index, heir.index, ms(60000)});
    REQUIRE(d.admin_start(owner, guest));
    site.run_for(ms(20));
    site.strike_now(FaultKind::power_cut, owner.index, ms(0));
    REQUIRE(site.within(ms(20000), [&] { return d.runner(guest.id) == &heir; }));
    site.run_for(ms(500));
    CHECK(d.table_of(heir)->guests.front().wanted == Wanted::running);
  });
}

TEST_CASE("the_last_yield_of_a_dead_host_is_read_as_soon_as_it_can_be") {
  for_seeds(6, [](std::uint64_t seed) {
    auto options = fast_options(seed, 3, 2);
    options.lease = false;  // nothing will prove it dead
    Site site(options);
    site.bring_up_guests(1, ms(20000));
    auto& d = site.d;
    auto& host = *d.hosts[site.owns_lock(1) ? 0 : 1];
    const auto guest = d.guests[host.index].id;
    d.stop_qemu(host, guest, port::StopCause::crashed);
    REQUIRE(site.within(ms(5000), [&] {
      return d.table_of(host)->guests.front().phase == GuestPhase::yielded;
    }));
    site.strike_now(FaultKind::pull, host.index, ms(0));
    strike(d, {0, Time{0}, FaultKind::cell_damaged, host.index, 0, ms(30000)});  // its table
    CHECK(site.within(ms(35000), [&] { return d.runner(guest) != nullptr; }));
  });
}

TEST_CASE("a_released_host_relies_on_the_volume_that_was_moved_without_it") {
  for_seeds(40, [](std::uint64_t seed) {
    auto options = fast_options(seed, 3, 1);
    options.lease = options.stays_up = true;
    Site site(options);
    site.bring_up_guests(1, ms(10000));
    auto& d = site.d;
    auto& host = *d.hosts[site.owns_lock(0) ? 0 : site.owns_lock(1) ? 1 : 2];
    REQUIRE(site.owns_lock(host.index));  // so it has a ballot to write
    const auto boot = host.incarnation;
    d.set_storage(host, false);
    REQUIRE(site.within(ms(40000), [&] { return d.verdict_seen(host.id, boot); }));
    site.strike_now(FaultKind::volume_move, 1, ms(0));
    site.run_for(ms(8000));
    REQUIRE(d.volumes == 1);
    d.set_storage(host, true);
    site.run_for(ms(20000));
    // Its keeper follows only once no write to the old volume can land any more.
    if (host.incarnation == boot) site.run_for(ms(20000));
    CHECK(host.incarnation != boot);
    CHECK_FALSE(site.tells(host.index, "cannot be relied upon"));
  });
}

TEST_CASE("a_last_heartbeat_that_is_read_late_does_not_discredit_the_bmc") {
  for_seeds(12, [](std::uint64_t seed) {
    auto options = fast_options(seed, 3, 3);
    options.lease = false;  // only its BMC can prove it dead
    Site site(options);
    site.bring_up_guests(1, ms(20000));
    const auto victim = seed % 3;
    for (std::size_t i = 0; i < 3; ++i) site.strike_now(FaultKind::reads_fail, i, ms(6000));
    site.run_for(ms(700));
    site.strike_now(FaultKind::power_cut, victim, ms(0));
    CHECK(site.within(ms(20000), [&] { return site.d.runner(site.d.guests[victim].id); }));
  });
}

}  // namespace wardom::sim::unheard_cases
