// Guests on an NFS server with Linux's lease, and releases of locks that come early or late.
#include "test/sim/site.hpp"

namespace wardom::sim::nfs_locks_cases {
namespace {

constexpr std::uint64_t kNfsSeeds = 3;

// Host 0 decides, and host i has guest i.
struct OnNfs : Site {
  static Options options(std::uint64_t seed, bool lease) {
    auto options = fast_options(seed, 3, 3);
    options.nfs = true;
    options.lease = lease;
    return options;
  }
  explicit OnNfs(std::uint64_t seed, bool lease = false) : Site(options(seed, lease)) {
    d.nfs.lease = ms(90000);
    d.nfs.sender_delay = d.nfs.network_delay = ms(5);
    bring_up_guests(1, ms(8000));
    REQUIRE(owns_lock(0));
  }

  Host& host(std::size_t index) { return *d.hosts[index]; }
  const Host* runner(std::size_t guest) { return d.runner(d.guests[guest].id); }
  void cut(std::size_t index, bool with_bmc = false) {
    d.power_off(host(index), with_bmc, kLateAfterOff);
  }
  // Host 2 dies and is back before its locks are released. Then it is the only host that can take
  // the guests of host 1, which dies too.
  void reboot_before_the_release() {
    cut(2);
    REQUIRE(within(ms(2000), [&] { return !d.verdicts.empty(); }));
    run_for(ms(500));
    d.power_on(host(2), ms(1000));
    REQUIRE(within(ms(20000), [&] { return host(2).joined && runner(2) != nullptr; }));
    d.nfs.sender_delay = d.nfs.network_delay = ms(5);
    command(1, core::Wish::maintain, host(0).id);
    cut(1);
    REQUIRE(within(ms(5000), [&] { return tells(0, "may still be releasing", "g1"); }));
  }
  bool released_late() { return d.marks["NFS locks released after a reboot"] == 1; }
};

}  // namespace

TEST_CASE("a_dead_hosts_guest_does_not_wait_for_the_nfs_lease") {
  const std::size_t victim = GENERATE(0U, 2U);
  for_seeds(kNfsSeeds, [&](std::uint64_t seed) {
    OnNfs sim(seed);
    sim.cut(victim);
    CHECK(sim.within(ms(4000), [&] { return sim.runner(victim) != nullptr; }));
    CHECK(sim.d.marks["NFS locks released"] == 1);
  });
}

TEST_CASE("after_a_watchdogs_reset_it_waits_neither_for_that_nor_for_late_writes") {
  for_seeds(kNfsSeeds, [&](std::uint64_t seed) {
    OnNfs sim(seed, true);
    sim.cut(2, true);
    const auto lease = lease_silence(sim.d.options.timing);
    CHECK_FALSE(sim.within(lease - ms(1000), [&] { return sim.runner(2) != nullptr; }));
    CHECK(sim.within(ms(5000), [&] { return sim.runner(2) != nullptr; }));
  });
}

TEST_CASE("where_the_server_refuses_the_guest_starts_when_the_lease_ends") {
  OnNfs sim(1);
  sim.d.nfs.refuses = true;
  sim.cut(2);
  CHECK_FALSE(sim.within(ms(89000), [&] { return sim.runner(2) != nullptr; }));
  CHECK(sim.within(ms(5000), [&] { return sim.runner(2) != nullptr; }));
}

TEST_CASE("an_operators_word_releases_no_locks") {
  OnNfs sim(1);
  const auto boot = sim.host(2).incarnation;
  sim.cut(2, true);
  sim.run_for(ms(5000));
  sim.command(0, core::Wish::confirm_dead, sim.host(2).id, boot);
  REQUIRE(sim.d.verdicts.size() == 1);
  CHECK_FALSE(sim.within(ms(60000), [&] { return sim.runner(2) != nullptr; }));
}

TEST_CASE("a_release_that_comes_after_the_reboot_takes_nothing_from_new_guests") {
  const bool in_network = GENERATE(true, false);
  CAPTURE(in_network);
  for_seeds(kNfsSeeds, [&](std::uint64_t seed) {
    OnNfs sim(seed);
    (in_network ? sim.d.nfs.network_delay : sim.d.nfs.sender_delay) =
        in_network ? ms(120000) : ms(600000);
    sim.reboot_before_the_release();
    CHECK(sim.tells(2, "may still be releasing"));
    REQUIRE(sim.within(ms(600000), [&] { return sim.released_late(); }));
    CHECK(sim.within(ms(200000), [&] { return !sim.host(2).qemus.empty(); }));
    CHECK_FALSE(sim.tells(2, "may still be releasing"));
  });
}

TEST_CASE("a_release_outlives_its_sender_only_for_its_own_life") {
  const bool host_dies = GENERATE(true, false);
  CAPTURE(host_dies);
  for_seeds(kNfsSeeds, [&](std::uint64_t seed) {
    OnNfs sim(seed);
    sim.d.nfs.network_delay = ms(100000);
    sim.reboot_before_the_release();
    if (host_dies)
      sim.cut(0);
    else
      sim.strike_now(FaultKind::daemon_kill, 0, ms(3600000));
    REQUIRE(sim.within(ms(100000), [&] { return sim.released_late(); }));
    CHECK(sim.within(ms(200000), [&] { return !sim.host(2).qemus.empty(); }));
  });
}

}  // namespace wardom::sim::nfs_locks_cases
