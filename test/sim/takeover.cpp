// How long guests are missed whose host dies, and what it adds that the host owned the domain lock.
#include <algorithm>

#include "test/sim/site.hpp"

namespace wardom::sim::takeover_cases {
namespace {

constexpr std::uint64_t kSeeds = 9;
constexpr Duration kTakeover = ms(300);

struct Takeover : Site {
  explicit Takeover(std::uint64_t seed, bool hurry = false) : Site(options(seed, hurry)) {
    bring_up_guests(1, ms(8000));
  }
  static Options options(std::uint64_t seed, bool hurry) {
    auto options = fast_options(seed, 4, 4);
    options.hurry = hurry;
    options.lease = true;
    return options;
  }
  // From the cut of its power until its guest runs on another host.
  Duration missed(std::size_t host) {
    const auto began = d.clock.now();
    strike_now(FaultKind::power_cut, host, ms(0));
    REQUIRE(within(ms(10000), [&] {
      const auto* runner = d.runner(d.guests[host].id);
      return runner != nullptr && runner != d.hosts[host].get();
    }));
    return d.clock.now() - began;
  }
};

Duration median(std::vector<Duration> all) {
  std::sort(all.begin(), all.end());
  return all[all.size() / 2];
}

}  // namespace

TEST_CASE("a_new_ring_is_begun_at_once_only_where_a_death_is_all_that_has_happened") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    const std::size_t victim = seed % 4, other = (seed + 1) % 4;
    const auto begun = [&](std::optional<FaultKind> beside, bool hurry = true) {
      Takeover site(seed, hurry);
      if (beside) site.strike_now(*beside, other, ms(5000));
      site.strike_now(FaultKind::power_cut, victim, ms(0));
      site.run_for(ms(3000));
      return site.d.marks["a ring begun before the token was missed"];
    };
    CHECK(begun(std::nullopt) == 1);
    CHECK(begun(std::nullopt, false) == 0);
    CHECK(begun(FaultKind::cut_mgmt) == 0);
    CHECK(begun(FaultKind::hang) == 0);
  });
}

// A host that is back still has its old record, as long as its libvirtd is not up.
TEST_CASE("a_guest_is_unprotected_where_it_is_and_not_where_it_was") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Takeover site(seed);
    const std::size_t victim = seed % site.d.hosts.size();
    auto& host = *site.d.hosts[victim];
    auto& guest = site.d.guests[victim];
    site.d.power_off(host, false, ms(0));
    REQUIRE(site.within(ms(40000), [&] { return site.d.runner(guest.id) != nullptr; }));
    site.d.power_on(host, ms(5000));
    REQUIRE(site.within(ms(20000), [&] { return host.libvirt_up; }));
    site.d.restart_libvirt(host, ms(600000));
    REQUIRE(site.within(ms(20000), [&] { return host.loop && host.loop->member().ready(); }));
    site.run_for(ms(3000));
    site.d.unprotect(host, guest);
    site.run_for(ms(3000));
    CHECK(guest.is_protected);
    CHECK_FALSE(site.d.hook_allows(host, guest.id, core::HookOp::prepare));
  });
}

// To a host that Wardom knows nothing of, where it runs on.
TEST_CASE("a_guest_that_somebody_has_migrated_away_is_started_nowhere") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Takeover site(seed);
    const std::size_t victim = seed % site.d.hosts.size();
    const auto guest = site.d.guests[victim].id;
    site.d.stop_qemu(*site.d.hosts[victim], guest, port::StopCause::migrated);
    site.run_for(ms(2000));
    site.strike_now(FaultKind::power_cut, victim, ms(0));
    site.run_for(ms(30000));
    CHECK(site.d.runner(guest) == nullptr);
  });
}

// Two of three hosts come back, one after the other, and have room for four of the six guests.
TEST_CASE("after_an_outage_of_everything_the_highest_priorities_get_what_room_there_is") {
  bool told = false;
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    auto options = fast_options(seed, 3, 6);
    options.lease = options.priorities = true;
    options.guest_gib = 25;
    Site site(options);
    site.bring_up_guests(2, ms(8000));
    for (auto& host : site.d.hosts) site.d.power_off(*host, false, ms(0));
    site.d.power_on(*site.d.hosts[seed % 3], ms(1000));
    site.run_for(ms(1000 * static_cast<int>(seed)));
    site.d.power_on(*site.d.hosts[(seed + 1) % 3], ms(1000));
    for (int second = 0; second < 60; ++second) {
      site.run_for(ms(1000));
      told = told || site.tells(seed % 3, "guests wait for those of priority 5");
    }
    CHECK_FALSE(site.tells(seed % 3, "guests wait for"));
    for (const auto& guest : site.d.guests) {
      INFO(guest.name);
      CHECK((site.d.runner(guest.id) != nullptr) == (guest.priority >= 2));
    }
  });
  CHECK(told);
}

TEST_CASE("an_owners_guests_wait_little_longer_than_those_of_another_host") {
  std::vector<Duration> owners;
  std::vector<Duration> others;
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    for (bool owner : {true, false}) {
      Takeover site(seed);
      std::size_t victim = seed % site.d.hosts.size();
      while (site.owns_lock(victim) != owner) victim = (victim + 1) % site.d.hosts.size();
      (owner ? owners : others).push_back(site.missed(victim));
    }
  });
  INFO("owner " << whole_ms(median(owners)) << " ms, others " << whole_ms(median(others)) << " ms");
  CHECK(median(owners) - median(others) < kTakeover);
}

}  // namespace wardom::sim::takeover_cases
