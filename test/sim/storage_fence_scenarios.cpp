// Hosts without BMC or watchdog, on a Ceph that may fence them.
#include "test/sim/site.hpp"

namespace wardom::sim::storage_fence_cases {
namespace {

constexpr std::uint64_t kFenceSeeds = 3;

// Host 0 decides, and host i has guest i.
struct OnCeph : Site {
  static Options options(std::uint64_t seed, std::size_t hosts, std::set<std::string> off_ceph) {
    auto options = fast_options(seed, hosts, hosts);
    options.ceph = true;
    options.off_ceph = std::move(off_ceph);
    return options;
  }
  explicit OnCeph(const Options& options) : Site(options) {
    for (auto& one : d.hosts) one->bmc.reachable = false;
    bring_up_guests(options.guests / options.hosts, ms(8000));
    REQUIRE(owns_lock(0));
  }
  explicit OnCeph(std::uint64_t seed, std::size_t hosts = 3) : OnCeph(options(seed, hosts, {})) {}

  Host& host(std::size_t index) { return *d.hosts[index]; }
  bool runs_elsewhere(std::size_t guest, std::size_t home) {
    const auto* runner = d.runner(d.guests[guest].id);
    return runner != nullptr && runner != &host(home);
  }
  bool recovers(std::size_t index, Duration time) {
    return within(time, [&] { return runs_elsewhere(index, index); });
  }
  void reboot(std::size_t index) {
    d.power_off(host(index), false, kLateAfterOff);
    d.power_on(host(index), ms(1000));
  }
  void remove_last_host() {
    const std::size_t last = d.hosts.size() - 1;
    for (std::size_t index = 0; index < last; ++index) {
      auto file = host(index).file;
      file.members.reset(last);
      d.reconfigure(host(index), file, ms(static_cast<int>(index) * 3000));
    }
  }
};

}  // namespace

TEST_CASE("a_hung_host_is_fenced_ends_its_copies_and_rejoins_only_after_a_reboot") {
  const std::size_t victim = GENERATE(0U, 2U);
  CAPTURE(victim);
  for_seeds(kFenceSeeds, [&](std::uint64_t seed) {
    OnCeph sim(seed);
    auto& hung = sim.host(victim);
    sim.d.freeze(hung);
    CHECK_FALSE(sim.within(ms(3000), [&] { return hung.barred; }));
    REQUIRE(sim.recovers(victim, ms(4000)));
    CHECK(sim.d.verdicts.empty());
    sim.d.thaw(hung);
    CHECK(sim.within(ms(1500), [&] { return hung.qemus.empty(); }));
    CHECK(sim.tells(victim, "blocklisted by Ceph"));
    CHECK_FALSE(sim.owns_lock(victim));
    CHECK_FALSE(sim.within(ms(60000), [&] { return !hung.barred; }));
    sim.reboot(victim);
    CHECK_FALSE(sim.within(kLate, [&] { return !hung.barred; }));
    CHECK(sim.within(ms(8000), [&] { return hung.joined; }));
    CHECK(sim.d.marks["verdicts by rebooted"] == 1);
  });
}

TEST_CASE("a_guest_with_a_disk_elsewhere_waits_for_the_lease") {
  for_seeds(kFenceSeeds, [](std::uint64_t seed) {
    auto options = OnCeph::options(seed, 3, {"g5"});
    options.guests = 6;
    options.lease = true;
    OnCeph sim(options);
    sim.d.power_off(sim.host(2), true, kLateAfterOff);
    const auto expires = sim.d.clock.now() + lease_silence(options.timing) - ms(500);
    REQUIRE(sim.within(ms(7000), [&] { return sim.runs_elsewhere(4, 2); }));
    CHECK(sim.tells(0, "may not start elsewhere on that proof", "g5"));
    CHECK_FALSE(sim.within(expires - sim.d.clock.now(), [&] { return sim.runs_elsewhere(5, 2); }));
    CHECK(sim.within(ms(15000), [&] { return sim.runs_elsewhere(5, 2); }));
    CHECK_FALSE(sim.within(ms(5000), [&] { return !sim.host(2).barred; }));
  });
}

TEST_CASE("a_fence_outlasts_an_expired_lease_and_an_off_reading") {
  const bool reads_off = GENERATE(false, true);
  const std::size_t victim = GENERATE(0U, 2U);
  CAPTURE(reads_off, victim);
  auto options = OnCeph::options(1, 3, {});
  options.lease = options.soft_dogs = !reads_off;
  OnCeph sim(options);
  auto& hung = sim.host(victim);
  sim.d.freeze(hung);
  REQUIRE(sim.recovers(victim, ms(7000)));
  hung.bmc.reachable = reads_off;
  const auto* verdicts = reads_off ? "verdicts by power-off" : "verdicts by lease-expired";
  REQUIRE(sim.within(ms(40000), [&] { return sim.d.marks[verdicts] == 1; }));
  CHECK_FALSE(sim.within(ms(9000), [&] { return !hung.barred; }));
  CHECK(sim.tells(1, "until it boots again"));
  sim.reboot(victim);
  CHECK(sim.within(ms(15000), [&] { return hung.joined && !hung.barred; }));
}

TEST_CASE("a_disarmed_domain_lets_the_later_boot_in_and_does_not_bar_it_again") {
  const bool by_hand = GENERATE(false, true);
  CAPTURE(by_hand);
  OnCeph sim(1);
  sim.d.freeze(sim.host(2));
  REQUIRE(sim.recovers(2, ms(7000)));
  sim.command(0, core::Wish::disarm);
  sim.reboot(2);
  sim.run_for(ms(2500));
  if (by_hand) sim.d.ceph.clear_blocklist();
  REQUIRE(sim.within(ms(15000), [&] { return sim.host(2).joined; }));
  CHECK_FALSE(sim.within(ms(20000), [&] { return sim.host(2).barred; }));
  CHECK(sim.d.marks["hosts blocklisted"] == 1);
  CHECK_FALSE(sim.tells(0, "blocklisted"));
}

TEST_CASE("a_host_is_not_fenced_for_guests_that_could_not_start") {
  OnCeph sim(OnCeph::options(1, 3, {"g2"}));
  sim.d.freeze(sim.host(2));
  CHECK_FALSE(sim.within(ms(30000), [&] { return sim.host(2).barred; }));
  CHECK(sim.tells(0, "none of its guests could start elsewhere"));
}

TEST_CASE("a_power_off_comes_before_a_storage_fence") {
  OnCeph sim(1);
  sim.host(2).bmc.reachable = true;
  sim.run_for(ms(10000));
  sim.d.freeze(sim.host(2));
  CHECK(sim.recovers(2, ms(7000)));
  CHECK(sim.d.marks["hosts blocklisted"] == 0);
}

TEST_CASE("nothing_starts_before_the_osd_knows_of_the_fence") {
  OnCeph sim(1);
  sim.d.ceph.cut_osd(ms(40000));
  sim.d.freeze(sim.host(2));
  CHECK_FALSE(sim.recovers(2, ms(39000)));
  CHECK(sim.d.marks["hosts blocklisted"] == 1);
  CHECK(sim.recovers(2, ms(4000)));
}

TEST_CASE("an_intent_is_undone_if_the_host_wakes_before_the_monitors_answer") {
  const std::size_t victim = GENERATE(0U, 2U);
  OnCeph sim(1);
  sim.d.ceph.monitors_answer = false;
  sim.d.freeze(sim.host(victim));
  sim.run_for(ms(8000));
  CHECK(sim.d.marks["storage fences intended"] == 1);
  CHECK(sim.tells(victim == 0 ? 1 : 0, "its storage fence cannot be set"));
  sim.d.thaw(sim.host(victim));
  sim.run_for(ms(4000));
  sim.d.ceph.monitors_answer = true;
  CHECK(sim.within(ms(10000), [&] { return sim.d.marks["storage fences lifting"] == 1; }));
  CHECK(sim.within(ms(330'000), [&] { return sim.d.marks["storage fences lifted"] == 1; }));
  CHECK(sim.d.marks["hosts blocklisted"] == 0);
  CHECK(sim.d.runner(sim.d.guests[victim].id) == &sim.host(victim));
}

TEST_CASE("a_successor_finishes_what_a_decider_has_left_at_any_step") {
  const auto stage = GENERATE(FenceStage::intended, FenceStage::fenced, FenceStage::lifting);
  const auto later = GENERATE(0, 30, 80, 600, 1100);
  const std::size_t victim = GENERATE(0U, 2U);
  CAPTURE(to_text(stage), later, victim);
  OnCeph sim(1, 5);
  auto& fencer = sim.host(victim == 0 ? 1 : 0);
  sim.d.ceph.on_stage = [&](const StorageFence& fence) {
    if (fence.stage == stage) sim.d.clock.in(ms(later), [&] { sim.d.kill_daemon(fencer); });
  };
  sim.d.freeze(sim.host(victim));
  REQUIRE(sim.recovers(victim, ms(25000)));
  sim.reboot(victim);
  CHECK(sim.within(ms(40000), [&] { return sim.host(victim).joined; }));
  CHECK(sim.within(ms(later + 10), [&] { return fencer.loop == nullptr; }));
}

TEST_CASE("of_two_hosts_that_would_fence_each_other_no_guest_has_two_writers") {
  const auto delay = GENERATE(0, 2000, 6000, 12000);
  CAPTURE(delay);
  for_seeds(kFenceSeeds, [&](std::uint64_t seed) {
    OnCeph sim(seed, 5);
    sim.d.ceph.command_delay = ms(delay);
    bool swapped = false;
    sim.d.ceph.on_order = [&](Host& asker, const core::StoreOrder&) {
      if (std::exchange(swapped, true)) return;
      sim.d.clock.in(ms(60), [&] { sim.d.freeze(asker); });
      sim.d.thaw(sim.host(1));
    };
    sim.d.freeze(sim.host(1));
    sim.run_for(ms(40000));
    sim.d.ceph.command_delay = {};
    sim.d.heal();
    CHECK(sim.within(ms(120'000), [&] { return sim.d.unsettled_guests().empty(); }));
  });
}

TEST_CASE("a_cleared_blocklist_is_noticed_and_set_again") {
  OnCeph sim(1);
  sim.d.freeze(sim.host(2));
  REQUIRE(sim.recovers(2, ms(7000)));
  sim.d.ceph.clear_blocklist();
  REQUIRE(sim.within(ms(100), [&] { return !sim.host(2).barred; }));
  CHECK(sim.within(ms(7000), [&] { return sim.host(2).barred; }));
}

TEST_CASE("the_fence_of_a_removed_host_stays_until_a_person_ends_it") {
  OnCeph sim(1);
  sim.d.freeze(sim.host(2));
  REQUIRE(sim.recovers(2, ms(7000)));
  sim.remove_last_host();
  CHECK_FALSE(sim.within(ms(60000), [&] { return !sim.host(2).barred; }));
  CHECK(sim.tells(0, "no longer a member, and still blocklisted"));
  CHECK_FALSE(sim.tells(0, "it owns"));
  sim.d.power_off(sim.host(2), true, kLateAfterOff);
  sim.d.ceph.clear_blocklist();
  sim.run_for(ms(15000));
  CHECK_FALSE(sim.host(2).barred);
  CHECK_FALSE(sim.tells(0, "blocklisted"));
}

TEST_CASE("the_claims_of_a_removed_host_do_not_return_when_its_fence_ends") {
  OnCeph sim(1, 4);
  sim.d.power_off(sim.host(3), true, kLateAfterOff);
  REQUIRE(sim.recovers(3, ms(7000)));
  sim.remove_last_host();
  sim.run_for(ms(30000));
  sim.d.ceph.clear_blocklist();
  sim.run_for(ms(15000));
  std::size_t owner = 0;
  while (sim.runs_elsewhere(3, owner)) ++owner;
  sim.d.power_off(sim.host(owner), true, kLateAfterOff);
  CHECK(sim.within(ms(15000), [&] { return sim.runs_elsewhere(3, owner); }));
}

TEST_CASE("a_disarmed_domain_fences_nobody") {
  OnCeph sim(1);
  sim.command(0, core::Wish::disarm);
  sim.d.freeze(sim.host(2));
  CHECK_FALSE(sim.within(ms(30000), [&] { return sim.d.marks["storage fences intended"] > 0; }));
}

}  // namespace wardom::sim::storage_fence_cases
