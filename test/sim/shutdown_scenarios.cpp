// Hosts are rebooted in good order: their guests go elsewhere, and nobody takes them for dead.
#include "test/sim/site.hpp"

namespace wardom::sim::shutdown_cases {
namespace {

constexpr std::uint64_t kSeeds = 12;

struct Shutdown : Site {
  Shutdown(std::uint64_t seed, std::size_t hosts, std::size_t per_host, std::uint64_t guest_gib)
      : Site(options(seed, hosts, per_host, guest_gib)) {
    bring_up_guests(per_host, ms(40000));  // nothing of the boot counts as under way any more
  }
  static Options options(std::uint64_t seed, std::size_t hosts, std::size_t per_host,
                         std::uint64_t guest_gib) {
    auto options = fast_options(seed, hosts, hosts * per_host);
    options.lease = seed % 2 == 0;
    options.timing.shutdown_patience = ms(5000);
    options.guest_gib = guest_gib;
    return options;
  }
  std::size_t guests_on(std::size_t host) const { return d.hosts[host]->qemus.size(); }
  void nobody_was_taken_for_dead() {
    CHECK(d.marks["power-off ordered"] == 0);
    CHECK(d.marks["shutdown ended guests that were not given up"] == 0);
    for (const auto& host : d.hosts) CHECK(host->bmc.powered);
  }
};

}  // namespace

TEST_CASE("a_host_that_shuts_down_hands_its_guests_on_and_is_not_switched_off") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Shutdown site(seed, 4, 3, 1);
    const std::size_t victim = seed % site.d.hosts.size();
    const auto& host = *site.d.hosts[victim];
    REQUIRE(site.guests_on(victim) == 3);
    site.strike_now(FaultKind::shutdown, victim, ms(20000));
    const auto elsewhere = [&] {
      return site.guests_on(victim) == 0 &&
             std::all_of(site.d.guests.begin(), site.d.guests.end(),
                         [&](const GuestTruth& guest) { return site.d.runner(guest.id); });
    };
    REQUIRE(site.within(ms(25000), elsewhere));
    REQUIRE(site.within(ms(60000), [&] { return host.loop && host.loop->member().ready(); }));
    site.run_for(ms(5000));
    CHECK(elsewhere());
    site.nobody_was_taken_for_dead();
  });
}

// The first that is back takes what it has room for: here 3 guests of 20 GiB in 64. The others wait
// for the other hosts.
TEST_CASE("all_hosts_shut_down_at_once_and_the_first_one_back_is_not_overfilled") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Shutdown site(seed, 3, 2, 20);
    const std::size_t first = seed % 3;
    for (std::size_t i = 0; i < 3; ++i) {
      site.strike_now(FaultKind::shutdown, i, i == first ? ms(20000) : ms(90000));
      site.run_for(ms(8 * static_cast<int>(seed)));
    }
    site.run_for(ms(15000));
    REQUIRE(site.within(ms(80000), [&] { return site.guests_on(first) == 3; }));
    site.run_for(ms(8000));
    CHECK(site.guests_on(first) == 3);
    REQUIRE(site.within(ms(120000), [&] {
      return site.guests_on(0) + site.guests_on(1) + site.guests_on(2) == 6;
    }));
    site.nobody_was_taken_for_dead();
  });
}

// It went nowhere while its host was away. Its wardomd may die in the midst of taking it back.
TEST_CASE("a_guest_that_was_off_is_its_hosts_again_after_a_reboot") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Shutdown site(seed, 3, 1, 1);
    const std::size_t victim = seed % 3;
    auto& host = *site.d.hosts[victim];
    auto& guest = site.d.guests[victim];
    site.d.admin_shutdown(guest);
    site.run_for(ms(3000));
    site.strike_now(seed % 2 == 0 ? FaultKind::shutdown : FaultKind::power_cut, victim, ms(5000));
    REQUIRE(site.within(ms(60000), [&] { return host.loop && host.loop->member().ready(); }));
    for (int kills = 0; kills < 12; ++kills) {
      site.run_for(ms(37 * static_cast<int>(seed) + 11 * kills));
      if (host.loop) site.strike_now(FaultKind::daemon_kill, victim, ms(400));
    }
    const auto may_start = [&] {
      return host.loop && site.d.hook_allows(host, guest.id, core::HookOp::prepare);
    };
    REQUIRE(site.within(ms(60000), may_start));
    const auto& own = host.loop->member().own_table().guests;
    CHECK(std::any_of(own.begin(), own.end(), [&](const GuestEntry& entry) {
      return entry.guest == guest.id && entry.phase == GuestPhase::holding && !entry.xml.empty();
    }));
    CHECK(site.d.runner(guest.id) == nullptr);
  });
}

}  // namespace wardom::sim::shutdown_cases
