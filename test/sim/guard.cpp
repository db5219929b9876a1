// A domain whose hosts all die, or have no place for a guest: the guests go on in the domain that
// guards it, once each, and stay there.
#include "libha/wire/decision.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::guard_cases {
namespace {

constexpr std::size_t kEach = 3;  // hosts in each domain
const Duration kDead = lease_silence(timing_of(Profile::fast).feed_window,
                                     timing_of(Profile::fast).watchdog);

struct Domains : Site {
  Stream draw;

  explicit Domains(std::uint64_t seed, std::size_t domains = 2) : Domains(options(seed, domains)) {}
  explicit Domains(const Options& given) : Site(given), draw(given.seed, 71) {
    bring_up_guests(1, ms(8000));
  }
  static Options options(std::uint64_t seed, std::size_t domains) {
    auto options = fast_options(seed, domains * kEach, domains * kEach);
    options.domains = domains;
    options.lease = true;
    return options;
  }
  // With its BMCs, so that only leases prove it.
  void dies(std::size_t domain) {
    for (std::size_t at = domain * kEach; at < (domain + 1) * kEach; ++at)
      d.power_off(*d.hosts[at], true, draw.between(Duration{0}, kLate));
  }
  void is_back(std::size_t domain, Duration within) {
    for (std::size_t at = domain * kEach; at < (domain + 1) * kEach; ++at)
      boots(*d.hosts[at], draw.between(ms(100), within));
  }
  void boots(Host& host, Duration takes) {
    host.bmc.powered = true;
    d.power_on(host, takes);
  }
  void refuses_starts(std::size_t domain, int permille) {
    for (std::size_t at = domain * kEach; at < (domain + 1) * kEach; ++at)
      d.hosts[at]->start_failures = permille;
  }
  // At a host of the second domain.
  void confirm_dead(std::size_t host) {
    command(kEach + host, core::Wish::confirm_dead, d.hosts[host]->id, d.hosts[host]->incarnation);
  }
  bool guardian_tells(const std::string& what) { return tells(decider(kEach), what); }
  Decision said_by(std::size_t host) {
    const auto* newest = d.store.cell({Region::decision, d.hosts[host]->id.value}).newest();
    return wire::decode_decision(newest->payload, newest->level).value();
  }
  bool all_run(std::size_t from, std::size_t to) {
    return std::all_of(d.guests.begin(), d.guests.end(), [&](const GuestTruth& guest) {
      const auto* host = d.runner(guest.id);
      return host != nullptr && host->index >= from && host->index < to;
    });
  }
  // Within the time that is promised.
  bool second_domain_has_all() {
    return within(kDead + kLate + ms(5000), [&] { return all_run(kEach, 2 * kEach); });
  }
  std::size_t decider(std::size_t from) {
    for (std::size_t at = from; at < from + kEach; ++at)
      if (owns_lock(at)) return at;
    return from;
  }
};

// As an operator brings it home: unprotected where it is, shut down, started at home, protected.
void bring_home(Domains& site, GuestTruth& guest, Host& home) {
  auto& d = site.d;
  auto& away = *d.runner(guest.id);
  d.unprotect(away, guest);
  site.run_for(ms(3000));
  d.stop_qemu(away, guest.id, port::StopCause::destroyed);
  away.definitions.erase(guest.id);
  d.from_libvirt(away, us(100), port::GuestChanged{d.state_of(away, guest.id)});
  site.run_for(ms(1000));
  d.begin(home, guest);
  site.run_for(ms(1000));
  d.protect(home, guest);
  site.run_for(ms(5000));
  REQUIRE(guest.is_protected);
}

}  // namespace

TEST_CASE("a_dead_domains_guests_go_on_in_the_one_that_guards_it") {
  for_seeds(5, [](std::uint64_t seed) {
    Domains site(seed);
    site.dies(0);
    CHECK(site.second_domain_has_all());
    const auto started = site.d.qemus_started;
    site.is_back(0, ms(3000));
    site.run_for(ms(90000));
    CHECK(site.d.qemus_started == started);
    for (std::size_t at = 0; at < kEach; ++at) {
      CHECK(site.d.hosts[at]->definitions.empty());
      CHECK(site.d.table_of(*site.d.hosts[at])->guests.empty());
    }
    // Nothing is left of it, so that the next death is another one.
    for (const std::size_t from : {std::size_t{0}, kEach}) {
      const auto said = site.said_by(site.decider(from));
      CHECK(said.takeovers.empty());
      CHECK(said.ceded.empty());
    }
  });
}

TEST_CASE("a_domains_own_verdict_on_a_host_that_died_in_a_hold_counts_for_its_guardian") {
  Domains site(1);
  site.strike_now(FaultKind::volume_hold, 0, ms(8000));
  site.run_for(ms(7000));
  auto& repaired = *site.d.hosts[2];
  site.d.power_off(repaired, false, kLateAfterOff);
  REQUIRE(site.within(ms(60000), [&] { return site.all_run(0, 2 * kEach); }));
  REQUIRE_FALSE(site.d.leased(repaired.id, repaired.incarnation));
  site.run_for(ms(5000));
  site.dies(0);
  CHECK(site.second_domain_has_all());
}

TEST_CASE("a_guardian_names_each_host_that_it_waits_for_until_a_person_confirms_it_dead") {
  auto options = Domains::options(1, 2);
  options.lease = GENERATE(false, true);
  if (options.lease) options.majority = ms(180'000);
  Domains site(options);
  site.confirm_dead(2);  // it lives
  site.dies(0);
  site.run_for(ms(5000));
  CHECK(site.guardian_tells(options.lease ? "the last lease expires in" : "publishes no lease"));
  site.confirm_dead(0);
  site.confirm_dead(1);
  auto other_boot = site.d.hosts[2]->incarnation;
  ++other_boot.number;
  site.command(kEach, core::Wish::confirm_dead, site.d.hosts[2]->id, other_boot);
  CHECK_FALSE(site.second_domain_has_all());
  CHECK(site.guardian_tells("until host 3 is proved dead"));
  site.confirm_dead(2);
  CHECK(site.second_domain_has_all());
  site.d.kill_daemon(*site.d.hosts[site.decider(kEach)]);
  site.run_for(ms(20000));
  CHECK_FALSE(site.guardian_tells("guests wait"));
  site.is_back(0, ms(900));
  site.run_for(ms(30000));
  CHECK(site.all_run(kEach, 2 * kEach));
}

TEST_CASE("a_verdict_or_confirmation_on_an_earlier_boot_does_not_count_for_the_guardian") {
  auto options = Domains::options(1, 2);
  options.lease = false;
  options.site_events = true;  // its keepers prove their reboots
  Domains site(options);
  site.dies(0);
  site.run_for(ms(5000));
  site.confirm_dead(2);
  site.is_back(0, ms(900));
  REQUIRE(site.within(ms(60000), [&] { return site.all_run(0, 2 * kEach); }));
  site.d.freeze(*site.d.hosts[2]);
  for (const std::size_t host : {0U, 1U}) site.d.power_off(*site.d.hosts[host], true, kLate);
  site.run_for(ms(5000));
  site.confirm_dead(0);
  site.confirm_dead(1);
  CHECK_FALSE(site.second_domain_has_all());
  CHECK(site.guardian_tells("host 3 is proved dead"));
}

TEST_CASE("a_disarmed_ward_or_guardian_is_named_and_waits_for_a_person") {
  Domains site(1);
  site.command(0, core::Wish::disarm);
  site.command(kEach, core::Wish::disarm);
  site.dies(0);
  CHECK_FALSE(site.second_domain_has_all());
  CHECK(site.guardian_tells("its guardian is disarmed"));
  site.command(kEach, core::Wish::arm);
  CHECK_FALSE(site.second_domain_has_all());
  CHECK(site.guardian_tells("it was disarmed"));
  site.confirm_dead(0);
  CHECK(site.second_domain_has_all());
  CHECK_FALSE(site.guardian_tells("not taken over"));
  site.is_back(0, ms(900));
  site.run_for(ms(20000));
  site.command(0, core::Wish::arm);
  site.run_for(ms(20000));
  CHECK(site.all_run(kEach, 2 * kEach));
}

TEST_CASE("a_host_that_returns_cannot_unprotect_what_the_guardian_has_taken_over") {
  const std::size_t first = GENERATE(0U, 1U);
  Domains site(1);
  site.dies(0);
  REQUIRE(site.second_domain_has_all());
  auto& host = *site.d.hosts[first];
  site.boots(host, ms(100));
  if (GENERATE(false, true)) site.boots(*site.d.hosts[1 - first], ms(3000));
  for (int i = 0; i < 3000; ++i) {
    site.run_for(ms(20));
    for (auto& guest : site.d.guests) site.d.unprotect(host, guest);
  }
  CHECK(std::ranges::all_of(site.d.guests, &GuestTruth::is_protected));
  CHECK(host.definitions.empty());
  CHECK(site.d.table_of(host)->guests.empty());
}

// Whoever comes first, and whoever dies in the middle of it.
TEST_CASE("guests_of_a_domain_that_is_back_at_any_moment_run_once") {
  for_seeds(150, [](std::uint64_t seed) {
    Domains site(seed);
    site.dies(0);
    // A keeper that boots waits for what was under way before, and beats only then.
    const auto decisive = kDead + kLate;
    const auto first = site.draw.chance(800) ? decisive - kLate + ms(500) : ms(100);
    const auto back = first == ms(100) ? site.draw.between(first, decisive + ms(20000))
                                       : site.draw.between(first, first + ms(2500));
    site.d.clock.in(back, [&] { site.is_back(0, ms(900)); });
    // And somebody starts by hand what is still defined there, with libvirt up early or late.
    const bool late = site.draw.chance(500);
    for (std::size_t at = 0; at < kEach; ++at) {
      auto& host = *site.d.hosts[at];
      if (late)
        site.d.clock.in(back + kLate + ms(1000), [&] { site.d.restart_libvirt(host, ms(9000)); });
      for (int i = 0; i < 80; ++i)
        site.d.clock.in(back + i * ms(500), [&] {
          for (auto& guest : site.d.guests) site.d.admin_start(host, guest);
        });
    }
    // So that either side may be held up between what it reads and what it writes.
    if (site.draw.chance(700))
      for (std::size_t at = 0; at < 2 * kEach; ++at)
        site.d.clock.in(decisive, [&, at, slow = site.draw.between(ms(1), ms(400))] {
          site.d.hosts[at]->storage_slow = slow;
        });
    site.d.clock.in(decisive + ms(5000), [&] {
      for (auto& host : site.d.hosts) host->storage_slow = Duration{0};
    });
    if (site.draw.chance(300))
      site.d.clock.in(site.draw.between(decisive - ms(500), decisive + ms(3000)), [&] {
        site.d.power_off(*site.d.hosts[site.decider(kEach)], false, kLateAfterOff);
      });
    CHECK(site.within(ms(150000), [&] { return site.all_run(0, 2 * kEach); }));
    site.run_for(ms(20000));
    CHECK(site.all_run(0, 2 * kEach));
  });
}

// Power is back for both at once, and each one's first decider waits for the other's word.
TEST_CASE("two_domains_that_guard_each_other_come_back_together") {
  for_seeds(20, [](std::uint64_t seed) {
    Domains site(seed);
    for (auto& host : site.d.hosts) site.d.power_off(*host, true, kLate);
    site.run_for(site.draw.between(ms(100), ms(60000)));
    for (auto& host : site.d.hosts) site.boots(*host, site.draw.between(ms(100), ms(900)));
    CHECK(site.within(ms(60000), [&] { return site.all_run(0, 2 * kEach); }));
  });
}

TEST_CASE("what_the_guardian_has_no_place_for_goes_home") {
  for_seeds(10, [](std::uint64_t seed) {
    Domains site(seed);
    site.refuses_starts(1, 1000);
    site.dies(0);
    site.run_for(kDead + kLate + site.draw.between(ms(500), ms(30000)));
    CHECK_FALSE(site.all_run(0, 2 * kEach));
    site.is_back(0, ms(900));
    CHECK(site.within(ms(90000), [&] { return site.all_run(0, 2 * kEach); }));
    site.run_for(ms(20000));
    CHECK(site.all_run(0, 2 * kEach));
  });
}

// What the guardian remembers of its first stay there does not hide that it is lost again.
TEST_CASE("a_guest_that_was_brought_home_is_taken_over_again") {
  for_seeds(10, [](std::uint64_t seed) {
    Domains site(seed);
    site.dies(0);
    REQUIRE(site.second_domain_has_all());
    site.is_back(0, ms(900));
    site.run_for(ms(60000));
    bring_home(site, site.d.guests[0], *site.d.hosts[0]);
    site.dies(0);
    CHECK(site.second_domain_has_all());
    site.is_back(0, ms(900));
    site.run_for(ms(60000));
    CHECK(site.all_run(kEach, 2 * kEach));
  });
}

// Whatever becomes of it there: its old host's record is no reason to start it once more.
TEST_CASE("a_guest_that_was_taken_over_is_not_taken_over_again_by_the_next_decider") {
  for_seeds(5, [](std::uint64_t seed) {
    Domains site(seed);
    site.dies(0);
    REQUIRE(site.second_domain_has_all());
    site.run_for(ms(5000));
    auto& guest = site.d.guests[0];
    auto& away = *site.d.runner(guest.id);
    site.d.unprotect(away, guest);
    site.run_for(ms(3000));
    REQUIRE_FALSE(guest.is_protected);
    const auto started = site.d.qemus_started;
    site.d.kill_daemon(*site.d.hosts[site.decider(kEach)]);
    site.run_for(ms(90000));
    CHECK(site.d.qemus_started == started);
  });
}

// Each guards the other: what one of them had no time to start is the other's again, once.
TEST_CASE("guests_of_a_domain_whose_guardian_dies_as_well_run_once") {
  for_seeds(20, [](std::uint64_t seed) {
    Domains site(seed);
    site.refuses_starts(1, 1000);
    site.dies(0);
    site.run_for(kDead + kLate + site.draw.between(ms(1000), ms(9000)));
    for (std::size_t at = kEach; at < 2 * kEach; ++at)
      site.d.power_off(*site.d.hosts[at], true, kLate);
    site.refuses_starts(1, 0);
    site.run_for(site.draw.between(ms(100), ms(5000)));
    site.boots(*site.d.hosts[1], ms(500));  // alone
    site.run_for(site.draw.between(ms(12000), ms(60000)));
    for (std::size_t at = kEach; at < 2 * kEach; ++at) site.boots(*site.d.hosts[at], ms(500));
    CHECK(site.within(ms(120000), [&] { return site.all_run(0, 2 * kEach); }));
    site.run_for(ms(30000));
    CHECK(site.all_run(0, 2 * kEach));
  });
}

TEST_CASE("a_guest_without_a_place_goes_on_in_the_domain_that_guards_its_own") {
  for_seeds(10, [](std::uint64_t seed) {
    Domains site(seed);
    const auto& guest = site.d.guests[0];
    site.refuses_starts(0, 1000);
    site.d.power_off(*site.d.hosts[0], false, kLateAfterOff);
    CHECK(site.within(ms(20000), [&] {
      const auto* host = site.d.runner(guest.id);
      return host != nullptr && host->index >= kEach;
    }));
    const auto started = site.d.qemus_started;
    site.refuses_starts(0, 0);
    site.run_for(site.draw.between(ms(10), ms(5000)));
    site.boots(*site.d.hosts[0], ms(900));
    site.run_for(ms(60000));
    CHECK(site.d.qemus_started == started);
    CHECK(site.all_run(0, 2 * kEach));
    const auto theirs = site.said_by(site.decider(0));
    const auto ours = site.said_by(site.decider(kEach));
    CHECK(theirs.seeks.empty());
    CHECK(theirs.ceded.empty());
    CHECK(ours.bids.empty());
    CHECK(ours.takeovers.empty());
  });
}

// Whoever has room again in the middle of it, and whoever dies.
TEST_CASE("guests_without_a_place_run_once_whatever_befalls_either_domain") {
  for_seeds(200, [](std::uint64_t seed) {
    Domains site(seed);
    auto& draw = site.draw;
    site.refuses_starts(0, 1000);
    if (draw.chance(300)) site.refuses_starts(1, 800);
    site.d.power_off(*site.d.hosts[draw.below(kEach)], false, kLateAfterOff);
    const auto at_random = [&](auto does) {
      site.d.clock.in(draw.between(ms(500), ms(12000)), does);
    };
    at_random([&] { site.refuses_starts(0, 0); });
    if (draw.chance(700))
      for (auto& host : site.d.hosts) host->storage_slow = draw.between(ms(1), ms(500));
    for (const std::size_t from : {std::size_t{0}, kEach}) {
      if (draw.chance(400))
        at_random([&, from] {
          site.d.power_off(*site.d.hosts[site.decider(from)], false, kLateAfterOff);
        });
      if (draw.chance(400))
        at_random([&, from] { site.d.kill_daemon(*site.d.hosts[site.decider(from)]); });
      if (draw.chance(100)) at_random([&, from] { site.dies(from / kEach); });
    }
    site.run_for(ms(13000));
    site.refuses_starts(1, 0);
    for (auto& host : site.d.hosts) host->storage_slow = Duration{0};
    site.run_for(draw.between(ms(0), ms(40000)));
    for (auto& host : site.d.hosts) {
      if (!host->powered) site.boots(*host, draw.between(ms(100), ms(900)));
      site.d.start_daemon(*host);
    }
    CHECK(site.within(ms(150000), [&] { return site.all_run(0, 2 * kEach); }));
    site.run_for(ms(30000));
    CHECK(site.all_run(0, 2 * kEach));
  });
}

// The second domain's guests are the first one's to take, and then the third one's.
TEST_CASE("guests_run_once_when_the_domain_that_took_them_over_dies_as_well") {
  for_seeds(40, [](std::uint64_t seed) {
    Domains site(seed, 3);
    auto& draw = site.draw;
    site.refuses_starts(0, draw.chance(500) ? 1000 : 0);
    site.dies(1);
    site.run_for(kDead + kLate + draw.between(ms(500), ms(9000)));
    site.dies(0);
    site.refuses_starts(0, 0);
    site.run_for(draw.between(ms(1000), 2 * (kDead + kLate)));
    site.is_back(1, ms(5000));
    site.run_for(draw.between(ms(0), ms(30000)));
    site.is_back(0, ms(5000));
    CHECK(site.within(ms(150000), [&] { return site.all_run(0, 3 * kEach); }));
    site.run_for(ms(30000));
    CHECK(site.all_run(0, 3 * kEach));
  });
}

// Its own domain has none for it, and the guest's host is dead.
std::size_t seeks_a_place(Domains& site) {
  const auto victim = (site.decider(0) + 1) % kEach;
  site.d.power_off(*site.d.hosts[victim], false, kLateAfterOff);
  return victim;
}
void never_has_libvirt(Domains& site, std::size_t domain) {
  for (std::size_t at = domain * kEach; at < (domain + 1) * kEach; ++at)
    site.d.restart_libvirt(*site.d.hosts[at], std::chrono::hours{24});
  site.run_for(ms(1000));
}
bool bids(Domains& site, std::size_t domain) {
  return !site.said_by(site.decider(domain * kEach)).bids.empty();
}
bool runs(Domains& site, std::size_t guest) {
  return site.d.runner(site.d.guests[guest].id) != nullptr;
}

// The guardian was to start it on a host that is cut off with its claim under way; it goes home.
TEST_CASE("a_claim_that_lands_late_does_not_bring_a_guest_back_that_has_left") {
  for_seeds(40, [](std::uint64_t seed) {
    Domains site(seed);
    auto& d = site.d;
    site.refuses_starts(0, 1000);
    site.refuses_starts(1, 1000);
    const auto decider = site.decider(kEach);
    const auto guest = seeks_a_place(site);
    Host* target = nullptr;
    const bool claims = site.within(ms(30000), [&] {
      for (const auto& one : site.said_by(decider).assignments) {
        auto& host = *d.hosts[one.target.value - 1u];
        if (one.guest == d.guests[guest].id && host.index != decider &&
            host.cares.at(Region::table).writer.awaited())
          target = &host;
      }
      return target != nullptr;
    });
    if (!claims) return;  // by this seed the decider itself was to take it
    d.set_storage(*target, false);
    target->bmc.reachable = target->bmc.powered = false;
    site.run_for(ms(11000));
    site.refuses_starts(0, 0);
    site.run_for(ms(30000));
    site.refuses_starts(1, 0);
    site.run_for(ms(60000));
    CHECK(runs(site, guest));
  });
}

TEST_CASE("a_guest_that_was_given_to_a_domain_that_dies_before_it_takes_it_is_asked_back") {
  for_seeds(20, [](std::uint64_t seed) {
    Domains site(seed, 3);
    site.refuses_starts(0, 1000);
    const auto guest = seeks_a_place(site);
    REQUIRE(site.within(ms(30000), [&] { return bids(site, 2); }));
    site.run_for(site.draw.between(ms(0), ms(1500)));
    site.dies(2);
    site.run_for(ms(1000));
    site.refuses_starts(0, 0);
    const auto back = site.draw.between(kDead, 3 * (kDead + kLate));
    site.d.clock.in(back, [&] { site.is_back(2, ms(900)); });
    CHECK(site.within(2 * (kDead + kLate), [&] { return runs(site, guest); }));
    site.run_for(ms(90000));
    CHECK(runs(site, guest));
  });
}

TEST_CASE("a_guest_that_was_given_to_a_domain_that_dies_without_leases_waits_for_a_person") {
  auto options = Domains::options(1, 3);
  options.lease = false;
  Domains site(options);
  site.refuses_starts(0, 1000);
  const auto guest = seeks_a_place(site);
  REQUIRE(site.within(ms(30000), [&] { return !site.said_by(site.decider(0)).ceded.empty(); }));
  site.dies(2);
  site.refuses_starts(0, 0);
  CHECK_FALSE(site.within(ms(30000), [&] { return runs(site, guest); }));
  CHECK(site.tells(site.decider(0), "had not yet started these guests"));
  CHECK(site.tells(site.decider(0), "host 9 are proved dead"));
  for (const auto& host : site.d.mates(*site.d.hosts.back()))
    site.command(site.decider(0), core::Wish::confirm_dead, host->id, host->incarnation);
  CHECK(site.within(ms(30000), [&] { return runs(site, guest); }));
}

// So that it counts there by another generation than at home.
TEST_CASE("a_guest_is_taken_over_by_a_third_domain_also_if_the_second_had_it_before") {
  for_seeds(5, [](std::uint64_t seed) {
    Domains site(seed, 3);
    auto& d = site.d;
    site.dies(0);
    REQUIRE(site.within(kDead + kLate + ms(5000), [&] { return site.all_run(kEach, 3 * kEach); }));
    site.is_back(0, ms(900));
    site.run_for(ms(60000));
    bring_home(site, d.guests[0], *d.hosts[0]);
    site.refuses_starts(0, 1000);
    d.power_off(*d.hosts[0], false, kLateAfterOff);
    REQUIRE(site.within(ms(60000), [&] {
      const auto said = site.said_by(site.decider(2 * kEach));
      return std::any_of(said.takeovers.begin(), said.takeovers.end(), [&](const Takeover& one) {
        return std::any_of(one.guests.begin(), one.guests.end(), [&](const TakenGuest& taken) {
          return taken.guest == d.guests[0].id && !taken.here;
        });
      });
    }));
    site.dies(2);
    CHECK(site.within(ms(120000), [&] { return runs(site, 0); }));
  });
}

// Its own domain takes that one's guests over, and remembers this one as it was before.
TEST_CASE("a_guest_that_was_shut_down_or_unprotected_in_a_domain_that_dies_is_not_started") {
  for_seeds(10, [](std::uint64_t seed) {
    Domains site(seed);
    auto& d = site.d;
    auto& guest = d.guests[0];
    site.refuses_starts(0, 1000);
    d.power_off(*d.hosts[0], false, kLateAfterOff);  // and stays so, with its record
    REQUIRE(site.within(ms(30000), [&] { return runs(site, 0); }));
    site.refuses_starts(0, 0);
    site.run_for(ms(20000));
    auto& there = *d.runner(guest.id);
    const bool shut_down = seed % 2 == 0;
    if (shut_down) {
      d.redefine(guest);
      site.run_for(ms(2000));
      d.admin_shutdown(guest);
    } else {
      d.unprotect(there, guest);
    }
    site.run_for(ms(5000));
    site.dies(1);
    site.run_for(ms(60000));
    CHECK_FALSE(runs(site, 0));
    site.is_back(1, ms(900));
    site.run_for(ms(60000));
    CHECK(d.hook_allows(there, guest.id, core::HookOp::start) != shut_down);
    if (!shut_down) d.begin(there, guest);
    site.run_for(ms(5000));
  });
}

TEST_CASE("a_record_that_cannot_be_read_for_a_while_is_read_again_for_its_guest") {
  for_seeds(10, [](std::uint64_t seed) {
    Domains site(seed);
    never_has_libvirt(site, 0);
    const auto guest = seeks_a_place(site);
    const bool taken = seed % 2 == 0;
    REQUIRE(site.within(ms(30000), [&] {
      return taken ? !site.said_by(site.decider(kEach)).takeovers.empty()
                   : !site.said_by(site.decider(0)).seeks.empty();
    }));
    auto& cell = site.d.store.change({Region::table, site.d.hosts[guest]->id.value});
    cell.damaged = true;
    site.run_for(ms(2500));
    cell.damaged = false;
    CHECK(site.within(ms(60000), [&] { return runs(site, guest); }));
  });
}

// So that its record stands under another generation than the guardian has read.
TEST_CASE("a_guest_is_taken_over_also_if_its_last_host_refuses_it_once_more") {
  for_seeds(10, [](std::uint64_t seed) {
    Domains site(seed);
    auto& d = site.d;
    const auto last = (site.decider(0) + 1) % kEach;
    for (std::size_t at = 0; at < 2 * kEach; ++at)
      if (at != last) d.restart_libvirt(*d.hosts[at], std::chrono::hours{24});
    site.refuses_starts(0, 1000);
    site.run_for(ms(500));
    d.power_off(*d.hosts[last], false, kLate);
    d.hosts[last]->bmc.deaf = true;
    d.power_on(*d.hosts[last], ms(300));
    REQUIRE(site.within(ms(60000), [&] {
      const auto& guests = d.table_of(*d.hosts[last])->guests;
      return std::any_of(guests.begin(), guests.end(), [&](const GuestEntry& entry) {
        return entry.guest == d.guests[last].id && entry.phase == GuestPhase::refused &&
               entry.generation.value >= 3;
      });
    }));
    for (std::size_t at = kEach; at < 2 * kEach; ++at) {  // now the guardian has room
      d.hosts[at]->libvirt_up = true;
      d.from_libvirt(*d.hosts[at], us(100), port::HypervisorUp{d.guests_of(*d.hosts[at])});
    }
    CHECK(site.within(ms(120000), [&] { return runs(site, last); }));
  });
}

TEST_CASE("a_guest_is_its_domains_again_when_wardom_toml_names_its_guardian_no_more") {
  for_seeds(5, [](std::uint64_t seed) {
    Domains site(seed);
    site.refuses_starts(0, 1000);
    const auto guest = seeks_a_place(site);
    REQUIRE(site.within(ms(30000), [&] { return bids(site, 1); }));
    site.d.options.guarded = false;
    for (const std::size_t domain : {1, 0}) {
      for (std::size_t at = domain * kEach; at < (domain + 1) * kEach; ++at) {
        site.d.kill_daemon(*site.d.hosts[at]);
        site.d.start_daemon(*site.d.hosts[at]);
      }
      site.run_for(ms(20000));
    }
    site.refuses_starts(0, 0);
    CHECK(site.within(ms(120000), [&] { return runs(site, guest); }));
  });
}

TEST_CASE("a_dead_domains_guest_goes_on_to_the_guardian_of_its_guardian") {
  for_seeds(10, [](std::uint64_t seed) {
    Domains site(seed, 3);
    never_has_libvirt(site, 2);
    site.dies(0);
    CHECK(site.within(ms(120000), [&] {
      return runs(site, 0) && runs(site, 1) && runs(site, 2);
    }));
    site.run_for(site.draw.between(ms(0), ms(5000)));
    site.is_back(0, ms(5000));
    site.run_for(ms(90000));
    CHECK(runs(site, 0));
  });
}

// It dies with a bid, and may be back while that is being asked back.
TEST_CASE("a_guest_that_is_asked_back_runs_once_whenever_its_guardian_is_back") {
  for_seeds(100, [](std::uint64_t seed) {
    Domains site(seed, 2 + seed % 2);
    auto& draw = site.draw;
    const auto guardian = site.d.options.domains - 1;
    site.refuses_starts(0, 1000);
    if (draw.chance(500))
      for (auto& host : site.d.hosts) host->storage_slow = draw.between(ms(1), ms(400));
    const auto guest = seeks_a_place(site);
    REQUIRE(site.within(ms(60000), [&] { return bids(site, guardian); }));
    site.run_for(draw.between(ms(0), ms(1500)));
    site.dies(guardian);
    site.run_for(draw.between(ms(0), ms(3000)));
    site.refuses_starts(0, 0);
    const auto back = draw.chance(600) ? draw.between(kDead - ms(3000), kDead + ms(6000))
                                       : draw.between(ms(100), ms(60000));
    site.d.clock.in(back, [&] { site.is_back(guardian, ms(900)); });
    site.run_for(ms(30000));
    for (auto& host : site.d.hosts) host->storage_slow = Duration{0};
    CHECK(site.within(ms(100000), [&] { return runs(site, guest); }));
    site.run_for(ms(40000));
    CHECK(runs(site, guest));
    CHECK_FALSE(bids(site, guardian));
  });
}

}  // namespace wardom::sim::guard_cases
