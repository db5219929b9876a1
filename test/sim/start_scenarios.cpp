// Starts that hang, are slow, lose their answer, or meet an image lock.
#include "test/sim/site.hpp"

namespace wardom::sim::starts_cases {
namespace {

constexpr std::uint64_t kStartSeeds = 3;

// Host 1 runs the only guest.
struct Recovery : Site {
  explicit Recovery(std::uint64_t seed, std::size_t hosts = 3)
      : Site(fast_options(seed, hosts, 1)) {
    bring_up_guests(1, ms(15000));
  }
  Host* runner() { return d.runner(d.guests[0].id); }
  void cut_power() { strike_now(FaultKind::power_cut, 0, ms(1000)); }
  // The chosen host's libvirtd hangs at this step, and no other does.
  Host& recover_into_hang(StartStep step, Duration lasts) {
    for (auto& host : d.hosts) d.hang_libvirt(*host, step, lasts);
    cut_power();
    REQUIRE(
        within(ms(15000), [&] { return d.hosts[1]->libvirt_hung || d.hosts[2]->libvirt_hung; }));
    for (auto& host : d.hosts) host->hangs_at = {};
    return *d.hosts[d.hosts[1]->libvirt_hung ? 1 : 2];
  }
  const GuestEntry& entry_on(const Host& host) const {
    return host.loop->member().own_table().guests.at(0);
  }
};

}  // namespace

TEST_CASE("a_start_that_hangs_at_any_step_is_called_off_and_the_next_host_takes_the_guest") {
  const auto step = GENERATE(StartStep::hook, StartStep::spawn, StartStep::answer);
  const bool daemon_restarts = GENERATE(false, true);
  for_seeds(kStartSeeds, [&](std::uint64_t seed) {
    Recovery site(seed);
    auto& hung = site.recover_into_hang(step, ms(90000));
    auto& other = *site.d.hosts[3 - hung.index];
    site.run_for(ms(19000));
    CHECK(site.d.marks["start aborted without libvirt"] == 0);
    REQUIRE(site.within(ms(5000), [&] { return site.tells(other.index, "without libvirt"); }));
    if (daemon_restarts) site.strike_now(FaultKind::daemon_kill, hung.index, ms(1000));
    REQUIRE(site.within(ms(45000), [&] { return site.runner() == &other; }));
    CHECK(hung.libvirt_hung);
    CHECK(site.entry_on(hung).phase == GuestPhase::refused);
    REQUIRE(site.within(ms(90000), [&] { return !hung.libvirt_hung; }));
    site.run_for(ms(5000));
    CHECK(site.runner() == &other);
    CHECK(hung.qemus.empty());
    CHECK_FALSE(site.tells(other.index, "g0"));
  });
}

TEST_CASE("a_start_goes_on_after_libvirtd_was_silent") {
  const auto step = GENERATE(StartStep::hook, StartStep::spawn, StartStep::answer);
  for_seeds(kStartSeeds, [&](std::uint64_t seed) {
    Recovery site(seed);
    auto& slow = site.recover_into_hang(step, ms(15000));
    site.run_for(ms(17000));
    CHECK(site.runner() == &slow);
    CHECK(site.entry_on(slow).phase == GuestPhase::holding);
    CHECK(site.d.qemus_started == 2);
  });
}

TEST_CASE("the_hook_allows_a_start_whose_connection_has_dropped") {
  for_seeds(kStartSeeds, [&](std::uint64_t seed) {
    Recovery site(seed);
    auto& slow = site.recover_into_hang(StartStep::hook, ms(8000));
    const auto guest = site.d.guests[0].id;
    port::ActDone lost;
    lost.ticket = slow.last_start;
    lost.guest = guest;
    lost.settled = false;
    site.d.from_libvirt(slow, ms(1), port::HypervisorDown{"connection reset"});
    site.d.from_libvirt(slow, ms(2), lost);
    REQUIRE(site.within(ms(9000), [&] { return !slow.libvirt_hung; }));
    site.d.from_libvirt(slow, ms(1), port::HypervisorUp{site.d.guests_of(slow)});
    site.run_for(ms(4000));
    CHECK(site.runner() == &slow);
    CHECK(site.entry_on(slow).phase == GuestPhase::holding);
    CHECK(site.d.marks["hook refused an ordered start"] == 0);
  });
}

TEST_CASE("a_host_whose_libvirtd_is_silent_is_not_chosen") {
  const std::size_t silent = GENERATE(1U, 2U);
  for_seeds(kStartSeeds, [&](std::uint64_t seed) {
    Recovery site(seed);
    site.d.hang_libvirt(*site.d.hosts[silent], StartStep::none, ms(60000));
    site.run_for(ms(3000));
    site.cut_power();
    CHECK(site.within(ms(8000), [&] { return site.runner() == site.d.hosts[3 - silent].get(); }));
  });
}

TEST_CASE("a_start_that_is_slower_than_its_deadline_everywhere_succeeds_in_the_end") {
  Recovery site(1);
  for (auto& host : site.d.hosts) host->start_slow = ms(30000);
  site.cut_power();
  CHECK(site.within(ms(200000), [&] { return site.runner() != nullptr; }));
  site.run_for(ms(5000));
  CHECK(site.runner() != nullptr);
}

TEST_CASE("a_start_waits_for_an_image_lock_on_one_host_and_follows_its_release") {
  for_seeds(kStartSeeds, [&](std::uint64_t seed) {
    Recovery site(seed);
    site.strike_now(FaultKind::image_lock, 0, ms(90000));
    site.cut_power();
    site.run_for(ms(10000));
    for (const std::size_t host : {1U, 2U}) CHECK(site.tells(host, "g0 waits for an image lock"));
    const auto notes = site.d.notes;
    site.run_for(ms(80000));
    CHECK(site.d.notes == notes);
    CHECK(site.d.marks["start failed on an image lock"] > 30);
    REQUIRE(site.within(ms(4000), [&] { return site.runner() != nullptr; }));
    site.run_for(ms(1000));
    CHECK(site.entry_on(*site.runner()).generation == Generation{2});
    CHECK_FALSE(site.tells(1, "image lock"));
  });
}

TEST_CASE("a_guest_that_waits_for_an_image_lock_can_be_unprotected") {
  Recovery site(1);
  site.strike_now(FaultKind::image_lock, 0, ms(40000));
  site.cut_power();
  site.run_for(ms(10000));
  for (int attempt = 0; attempt < 5 && site.d.guests[0].is_protected; ++attempt) {
    for (const std::size_t host : {1U, 2U}) site.d.unprotect(*site.d.hosts[host], site.d.guests[0]);
    site.run_for(ms(700));
  }
  CHECK_FALSE(site.d.guests[0].is_protected);
  site.run_for(ms(40000));
  CHECK(site.runner() == nullptr);
}

// A host that neither decides nor is the backup begins to watch the slots at another's death.
TEST_CASE("another_hosts_death_does_not_delay_the_restart_of_a_crashed_guest") {
  const auto phase = ms(GENERATE(0, 500, 1000));  // of the slow reads
  for_seeds(kStartSeeds, [&](std::uint64_t seed) {
    Site site(fast_options(seed, 4, 4));
    site.bring_up_guests(1, ms(15000) + phase);
    auto& bystander = *site.d.hosts[2];
    REQUIRE_FALSE(site.owns_lock(2));
    REQUIRE_FALSE(bystander.loop->member().lock(bystander.loop->now().at).backup);
    site.strike_now(FaultKind::power_cut, 3, ms(60000));
    site.run_for(ms(2000));
    const auto guest = site.d.guests[2].id;
    site.d.stop_qemu(bystander, guest, port::StopCause::crashed);
    REQUIRE(site.d.runner(guest) == nullptr);
    CHECK(site.within(kLate / 2, [&] { return site.d.runner(guest) != nullptr; }));
  });
}

}  // namespace wardom::sim::starts_cases
