// Outages of the volume that all hosts see, for longer than every lease.
#include "test/sim/site.hpp"

namespace wardom::sim::outage_cases {
namespace {

struct Outage : Site {
  Outage(std::uint64_t seed, std::size_t hosts, bool always = false,
         std::set<std::size_t> fenced = {})
      : Site(options(seed, hosts, always, std::move(fenced))) {
    bring_up_guests(1, ms(8000));
  }
  static Options options(std::uint64_t seed, std::size_t hosts, bool always,
                         std::set<std::size_t> fenced) {
    auto options = fast_options(seed, hosts, hosts);
    options.acks_lost = Options{}.acks_lost;  // some are, as where faults are drawn
    options.lease = options.ride_out = true;
    options.grants_always = always;
    options.fenced = std::move(fenced);
    options.isolation = IsolationResponse::leave;
    return options;
  }
  bool at_home(std::size_t host) { return d.runner(d.guests[host].id) == d.hosts[host].get(); }
  bool all_at_home() {
    for (std::size_t i = 0; i < d.hosts.size(); ++i)
      if (!at_home(i)) return false;
    return true;
  }
  std::size_t one_dies(std::uint64_t seed) {
    const auto dead = seed % d.hosts.size();
    // A decision whose acknowledgement is lost would hold a recovery up for L_late.
    for (auto& host : d.hosts) host->acks_lost = 0;
    strike_now(FaultKind::power_cut, dead, ms(0));
    run_for(ms(12000));
    return dead;
  }
  std::uint64_t resets() { return d.marks["watchdog resets a host"]; }
  bool living_on_grants(std::size_t host) {
    return d.hosts[host]->loop->member().on_grants_since().has_value();
  }
};

// Three hosts with a guest each, and one more than ride-out can do without, all of them dead.
struct DeadRack : Site {
  static constexpr std::size_t kLiving = 3;
  static constexpr const char* kTooMany = "at most 8 dead hosts are left out";

  DeadRack() : Site(options()) {
    bring_up_guests(1, ms(8000));
    for (auto i = kLiving; i < d.hosts.size(); ++i) strike_now(FaultKind::power_cut, i, ms(0));
    run_for(ms(10000));
    // An off reading would be a grant.
    for (auto i = kLiving; i < d.hosts.size(); ++i) d.hosts[i]->bmc.reachable = false;
    REQUIRE(within(ms(30000), [&] { return tells(0, kTooMany); }));
    run_for(ms(2000));
  }
  static Options options() {
    auto options = fast_options(1, kLiving + kMaxUnasked + 1, kLiving);
    options.lease = options.ride_out = true;
    options.isolation = IsolationResponse::leave;
    return options;
  }
};

bool rides_out(Site& site) {
  site.strike_now(FaultKind::volume_outage, 0, ms(15000));
  site.run_for(ms(15000));
  return site.d.marks["watchdog resets a host"] == 0;
}

// Brings the first so many hosts a wardom.toml with all hosts, or all but the last one.
void roll_out(Site& site, std::size_t hosts, bool names_last) {
  HostsFile file;
  file.members.set(site.d.hosts.size() - 1, names_last);
  for (std::size_t i = 0; i < hosts; ++i) {
    site.d.reconfigure(*site.d.hosts[i], file, ms(10));
    site.run_for(ms(1500));
  }
  site.run_for(ms(10000));
}

constexpr const char* kStillAsked = "is no longer a member, but still in the lock's directory";
constexpr std::uint64_t kSeeds = 8;
constexpr Duration kLong = ms(300000);

}  // namespace

TEST_CASE("five_minutes_without_the_volume_cost_no_guest_and_no_host") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    const std::size_t hosts = seed % 4 == 0 ? 5 : seed % 3 == 0 ? 2 : 3;
    INFO(hosts << " hosts");
    Outage site(seed, hosts, seed % 2 == 0);
    site.strike_now(FaultKind::volume_outage, 0, kLong);
    site.run_for(ms(20000));
    for (std::size_t i = 0; i < hosts; ++i) {
      CHECK(site.living_on_grants(i));
      CHECK_FALSE(site.owns_lock(i));
    }
    site.run_for(kLong);
    for (std::size_t i = 0; i < hosts; ++i) CHECK_FALSE(site.living_on_grants(i));
    CHECK(site.all_at_home());
    CHECK(site.resets() == 0);
    CHECK(site.d.unsettled_guests().empty());
  });
}

TEST_CASE("paths_that_come_and_go_cost_nothing_either") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Outage site(seed, 3);
    site.strike_now(FaultKind::volume_flaps, 0, ms(60000));
    site.run_for(ms(60000));
    // Two failed heartbeats within L_late are a fault of their own: both extents are then in doubt.
    for (auto& host : site.d.hosts) host->acks_lost = 0;
    site.run_for(ms(20000));
    CHECK(site.all_at_home());
    CHECK(site.resets() == 0);
  });
}

// It is granted nothing any more. Nor does it grant, and nobody may leave it out: it could be the
// one that judges. So all are fenced, and all guests are recovered, wherever the links are by then.
TEST_CASE("a_host_that_is_cut_off_in_the_outage_ends_it_for_all_and_guests_are_recovered") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Outage site(seed, 3);
    const auto victim = seed % 3;
    site.d.hosts[victim]->bmc.reachable = false;
    site.strike_now(FaultKind::volume_outage, 0, ms(60000));
    site.run_for(ms(15000));
    site.strike_now(FaultKind::cut_all, victim, ms(90000));
    site.run_for(ms(13000));
    CHECK(site.resets() == 3);
    for (const auto& guest : site.d.guests) CHECK(site.d.runner(guest.id) == nullptr);
    site.run_for(ms(100000));
    CHECK(site.d.unsettled_guests().empty());
  });
}

TEST_CASE("a_host_that_does_not_take_part_has_all_fenced") {
  for_seeds(3, [&](std::uint64_t seed) {
    Outage site(seed, 3, false, {seed % 3});
    site.strike_now(FaultKind::volume_outage, 0, ms(30000));
    site.run_for(ms(20000));
    CHECK(site.resets() == 3);
    for (auto& guest : site.d.guests) CHECK(site.d.runner(guest.id) == nullptr);
    site.run_for(ms(90000));
    CHECK(site.d.unsettled_guests().empty());
  });
}

// The others can use the volume: then it is its path, and its guests run better elsewhere.
TEST_CASE("a_host_that_loses_the_volume_alone_is_fenced") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    Outage site(seed, 3);
    const auto victim = seed % 3;
    site.strike_now(FaultKind::storage_stall, victim, ms(40000));
    site.run_for(ms(11500));
    CHECK(site.resets() == 1);
    site.run_for(ms(60000));
    CHECK(site.d.unsettled_guests().empty());
    for (std::size_t i = 0; i < 3; ++i)
      if (i != victim) CHECK(site.at_home(i));
  });
}

// A dead host is not asked; and once the last other one is dead, nobody is.
TEST_CASE("the_living_ride_on_without_the_dead") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    const std::size_t hosts = seed % 2 == 0 ? 2 : 3;
    INFO(hosts << " hosts");
    Outage site(seed, hosts);
    const auto dead = site.one_dies(seed);
    CHECK(site.d.unsettled_guests().empty());
    site.strike_now(FaultKind::volume_outage, 0, ms(60000));
    site.run_for(ms(40000));
    CHECK(site.resets() == 0);
    // It comes back, and cannot join before the volume does.
    site.d.power_on(*site.d.hosts[dead], ms(500));
    site.run_for(ms(40000));
    CHECK(site.resets() == 0);
    for (const auto& guest : site.d.guests) CHECK(site.d.runner(guest.id) != nullptr);
  });
}

TEST_CASE("too_many_dead_hosts_for_ride_out_are_told_beforehand") {
  DeadRack site;
  bool remedied = true;
  SECTION("nothing is done") { remedied = false; }
  SECTION("one is started again") {
    site.d.power_on(*site.d.hosts.back(), ms(500));
    REQUIRE(site.within(ms(60000), [&] { return !site.tells(0, DeadRack::kTooMany); }));
    site.run_for(ms(2000));
  }
  SECTION("one is removed") { roll_out(site, DeadRack::kLiving, false); }
  for (std::size_t i = 0; i < DeadRack::kLiving; ++i) {
    CHECK(site.tells(i, DeadRack::kTooMany) == !remedied);
    CHECK_FALSE(site.tells(i, kStillAsked));
  }
  CHECK(rides_out(site) == remedied);
}

TEST_CASE("a_host_that_has_never_started_is_told_to_prevent_ride_out") {
  auto options = fast_options(1, 4, 3);
  options.lease = options.ride_out = true;
  options.isolation = IsolationResponse::leave;
  Site site(options);
  auto& absent = *site.d.hosts.back();
  site.d.power_off(absent, false, ms(0));
  site.bring_up_guests(1, ms(15000));
  CHECK(site.tells(0, "host 4 cannot extend"));
  bool remedied = true;
  SECTION("nothing is done") { remedied = false; }
  SECTION("it is started") {
    site.d.power_on(absent, ms(500));
    site.run_for(ms(20000));
  }
  SECTION("it is removed") { roll_out(site, 3, false); }
  CHECK(site.tells(0, "cannot extend") == !remedied);
  CHECK(rides_out(site) == remedied);
}

TEST_CASE("ride_out_does_not_wait_for_a_retired_host_with_a_last_record") {
  Outage site(2, 3);
  site.d.unprotect(*site.d.hosts[2], site.d.guests[2]);
  site.run_for(ms(3000));
  site.one_dies(2);
  roll_out(site, 2, false);
  CHECK_FALSE(site.tells(0, kStillAsked));
  CHECK(rides_out(site));
}

TEST_CASE("a_removed_host_that_ride_out_would_wait_for_is_told_beforehand") {
  const bool named_again = GENERATE(false, true);
  Outage site(2, 3);
  site.d.unprotect(*site.d.hosts[2], site.d.guests[2]);  // only its table says so
  site.run_for(ms(3000));
  roll_out(site, 2, false);  // it still runs, so it cannot retire
  CHECK(site.tells(0, std::string("host 3 ") + kStillAsked));
  if (named_again) roll_out(site, 2, true);
  CHECK(site.tells(0, kStillAsked) == !named_again);
  CHECK(rides_out(site) == named_again);
}

TEST_CASE("ride_out_works_after_a_decider_that_was_once_dead_has_dropped_a_host") {
  Outage site(2, 3);
  for (std::size_t i = 0; i < 2; ++i) {
    site.d.power_on(*site.d.hosts[site.one_dies(i)], ms(500));
    site.run_for(ms(30000));
  }
  site.one_dies(2);
  roll_out(site, 2, false);
  CHECK_FALSE(site.tells(0, kStillAsked));
  CHECK(rides_out(site));
}

// It returns with a path to the volume that the others have lost. It is asked again as soon as it
// is heard, grants nothing, and times them once they are known to know it.
TEST_CASE("a_dead_host_that_returns_takes_nothing_from_who_lives") {
  for_seeds(kSeeds, [&](std::uint64_t seed) {
    const std::size_t hosts = seed % 2 == 0 ? 2 : 3;
    INFO(hosts << " hosts");
    Outage site(seed, hosts);
    const auto dead = site.one_dies(seed);
    for (std::size_t i = 0; i < hosts; ++i) {
      if (i == dead) continue;
      site.d.hosts[i]->bmc.reachable = false;
      site.strike_now(FaultKind::storage_stall, i, ms(100000));
    }
    site.run_for(ms(20000));
    CHECK(site.resets() == 0);
    const bool heard = seed % 4 < 2;
    if (!heard) site.strike_now(FaultKind::cut_all, dead, ms(60000));
    site.d.power_on(*site.d.hosts[dead], ms(500));
    site.run_for(ms(60000));
    if (heard)
      CHECK(site.resets() > 0);
    else
      CHECK(site.resets() == 0);
    if (heard)
      for (const auto& guest : site.d.guests)
        CHECK(site.d.runner(guest.id) == site.d.hosts[dead].get());
  });
}

TEST_CASE("a_guest_that_is_refused_in_a_stall_starts_elsewhere_after_its_last_write") {
  int struck = 0;
  for_seeds(24, [&](std::uint64_t seed) {
    Outage site(seed, 3);
    auto& d = site.d;
    auto& guest = d.guests.front();
    auto& host = *d.hosts[1];
    guest.managed = true;
    const auto stopped = [&] { return d.runner(guest.id) == nullptr; };
    d.order_stop(*d.hosts[0], guest);
    if (!site.within(ms(20000), stopped)) return;
    site.run_for(ms(2000));
    host.start_slow = ms(500);
    d.order_start(host, guest);
    if (!site.within(ms(2000), [&] { return host.starting.contains(guest.id); })) return;
    site.strike_now(FaultKind::storage_stall, host.index, ms(2000));
    d.order_stop(host, guest);
    site.run_for(ms(1500));
    // The refusal waits for libvirt and the storage; the daemon that writes it may be the next.
    if (seed % 2 == 0) site.strike_now(FaultKind::daemon_kill, host.index, ms(400));
    struck += d.marks["guest killed by order in a stall"] > 0;
    for (int asked = 0; asked < 30 && stopped(); ++asked) {
      d.order_start(*d.hosts[2], guest);
      site.run_for(ms(1000));
    }
    CHECK(d.runner(guest.id) == d.hosts[2].get());
  });
  CHECK(struck > 12);
}

}  // namespace wardom::sim::outage_cases
