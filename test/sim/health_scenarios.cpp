// Hosts fall ill, and the domain acts on that or holds back (decision 0053).
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "test/sim/site.hpp"

namespace wardom::sim::health_cases {
namespace {

using core::Component;
using core::Event;
using core::HealthState;

constexpr std::uint64_t kHealthSeeds = 3;
constexpr std::size_t kGuestsEach = 3;

Options ward_options(std::uint64_t seed, std::size_t hosts = 3) {
  auto options = fast_options(seed, hosts, hosts * kGuestsEach);
  options.health = acting_health();
  options.lease = true;
  options.answers_lost = false;
  options.migration.max = 1;
  options.migration.post_copy = true;
  return options;
}

core::Finding finding_of(Component component, HealthState calls_for, bool may_be_shared = false) {
  core::Finding finding{component, "part", "rule", core::Basis::fact, calls_for, "it is broken"};
  finding.may_be_shared = may_be_shared;
  return finding;
}

struct Ward : Site {
  std::uint64_t started{0};  // cold, by the time that all guests are up

  explicit Ward(const Options& options) : Site(options) {
    d.ailments.begin_reporting();
    bring_up_guests(kGuestsEach, ms(8000));
    started = cold_starts();
  }

  Ailments::Collector& collector(std::size_t host) { return d.ailments.of(*d.hosts[host]); }
  void ail(std::size_t host, core::Finding finding) {
    collector(host).findings.push_back(std::move(finding));
  }
  void fail_supply(std::size_t host) {
    ail(host, finding_of(Component::power, HealthState::evacuating));
  }
  std::size_t guests_on(std::size_t host) const { return d.hosts[host]->qemus.size(); }
  bool comes_to(std::size_t host, std::size_t guests, Duration time = ms(120'000)) {
    return within(time, [&] { return guests_on(host) == guests && running() == d.guests.size(); });
  }
  std::size_t running() const {
    std::size_t count = 0;
    for (const auto& host : d.hosts) count += host->qemus.size();
    return count;
  }
  core::DomainHealth health(std::size_t seen_by = 2) const {
    const auto& loop = *d.hosts[seen_by]->loop;
    return loop.member().health(loop.now().at);
  }
  core::HealthView view(std::size_t host) const { return health().hosts.at(host); }
  std::size_t told(Event event, std::size_t host) const {
    return static_cast<std::size_t>(std::ranges::count_if(d.told, [&](const Domain::Told& one) {
      return one.event == event && one.host == d.hosts[host]->id;
    }));
  }
  std::size_t decider() {
    std::size_t host = 0;
    while (!owns_lock(host)) ++host;
    return host;
  }
  std::uint64_t sent() { return d.marks["health: migrations"]; }
  std::uint64_t cold_starts() { return d.qemus_started - d.marks["guest went on with its memory"]; }
  void check_all_live() {
    CHECK(cold_starts() == started);
    CHECK(d.marks["guest asked to shut down"] == 0);
  }
};

}  // namespace

TEST_CASE("an_ill_host_is_emptied_by_priority_and_its_death_restarts_nothing") {
  for_seeds(kHealthSeeds, [&](std::uint64_t seed) {
    auto options = ward_options(seed);
    options.priorities = true;
    Ward ward(options);
    const auto priority = [&](GuestId guest) { return ward.d.truth(guest)->priority; };
    ward.fail_supply(0);
    for (std::size_t left = kGuestsEach; left > 0; --left) {
      auto before = ward.d.hosts[0]->qemus;
      REQUIRE(ward.comes_to(0, left - 1));
      std::erase_if(before, [&](auto& one) { return ward.d.hosts[0]->qemus.contains(one.first); });
      for (const auto& [guest, qemu] : ward.d.hosts[0]->qemus)
        CHECK(priority(guest) <= priority(before.begin()->first));
    }
    CHECK(ward.view(0).state == HealthState::evacuating);
    CHECK(ward.view(0).in_force);
    CHECK(ward.view(0).why == "it is broken");
    ward.run_for(ms(2000));
    ward.strike_now(FaultKind::power_cut, 0, ms(1000));
    ward.run_for(ms(30000));
    CHECK(ward.running() == ward.d.guests.size());
    CHECK(ward.view(0).reported == HealthState::unknown);
    ward.check_all_live();
    CHECK(ward.told(Event::host_ill, 0) == 1);
    CHECK(ward.told(Event::health_action, 0) == 1);
  });
}

TEST_CASE("one_cautious_host_or_a_disarmed_domain_makes_it_advice") {
  auto options = ward_options(1);
  const auto cautious = GENERATE(0, 1, 2, -1);
  if (cautious >= 0) options.advising.insert(static_cast<std::size_t>(cautious));
  Ward ward(options);
  if (cautious < 0) ward.d.tend(*ward.d.hosts[0], core::Wish::disarm);
  ward.run_for(ms(2000));
  ward.fail_supply(0);
  ward.run_for(ms(20000));
  CHECK(ward.sent() == 0);
  CHECK(ward.view(0).state == HealthState::evacuating);
  CHECK_FALSE(ward.view(0).in_force);
  CHECK_THAT(ward.view(0).brake, Catch::Contains(cautious < 0 ? "disarmed" : "health.mode"));
  CHECK(ward.d.marks["health: would be evacuated"] == 1);
}

TEST_CASE("below_level_two_nothing_acts") {
  auto options = ward_options(1);
  options.upgrades = true;
  options.upgrades_from = kFirstLevel;
  Ward ward(options);
  ward.fail_supply(2);
  ward.run_for(ms(20000));
  CHECK(ward.sent() == 0);
  CHECK(ward.view(2).reported == HealthState::evacuating);
  CHECK_THAT(ward.view(2).brake, Catch::Contains("format level 2"));
  for (auto& host : ward.d.hosts) {
    ward.d.install(*host, wire::spoken_levels().newest);
    ward.run_for(ms(8000));
  }
  CHECK(ward.comes_to(2, 0));
}

TEST_CASE("a_new_decider_carries_an_evacuation_on") {
  for_seeds(kHealthSeeds, [&](std::uint64_t seed) {
    Ward ward(ward_options(seed, 4));
    const auto decider = ward.decider();
    const auto ill = (decider + 1) % 4;
    ward.fail_supply(ill);
    REQUIRE(ward.comes_to(ill, kGuestsEach - 1));
    ward.strike_now(FaultKind::power_cut, decider, ms(1000));
    CHECK(ward.comes_to(ill, 0));
    CHECK(ward.told(Event::health_action, ill) == 1);
  });
}

TEST_CASE("a_dead_collector_moves_nothing_unless_its_finding_is_latched") {
  const bool latched = GENERATE(false, true);
  Ward ward(ward_options(1));
  ward.fail_supply(0);
  ward.collector(0).findings[0].latched = latched;
  REQUIRE(ward.within(ms(20000), [&] { return ward.sent() == 1; }));
  ward.collector(0).alive = false;
  ward.d.to_daemon(*ward.d.hosts[0], us(10), core::Input{core::HostHealth{}});
  ward.run_for(ms(60000));
  CHECK(ward.guests_on(0) == (latched ? 0 : kGuestsEach - 1));
  CHECK(ward.view(0).state == (latched ? HealthState::evacuating : HealthState::unknown));
  ward.check_all_live();
}

TEST_CASE("a_latched_cause_outlives_a_boot_until_it_is_cleared") {
  Ward ward(ward_options(1));
  ward.fail_supply(0);
  ward.collector(0).findings[0].latched = true;
  REQUIRE(ward.comes_to(0, 0));
  ward.collector(0).findings.clear();
  ward.strike_now(FaultKind::power_cut, 0, ms(10000));
  ward.run_for(ms(90000));
  CHECK(ward.view(0).latched);
  CHECK(ward.guests_on(0) == 0);
  ward.d.tend(*ward.d.hosts[0], core::Wish::clear_health);
  CHECK(ward.comes_to(0, kGuestsEach));
  ward.check_all_live();
}

TEST_CASE("a_room_that_warms_empties_nobody_but_a_failed_fan_counts") {
  Ward ward(ward_options(1));
  const auto warm = [&](std::size_t host, HealthState state) {
    ward.collector(host).findings = {finding_of(Component::temperature, state, true)};
    ward.run_for(ms(1500));
  };
  warm(0, HealthState::evacuating);
  warm(1, HealthState::watch);
  ward.run_for(ms(20000));
  warm(1, HealthState::evacuating);
  warm(2, HealthState::evacuating);
  ward.strike_now(FaultKind::daemon_kill, ward.decider(), ms(4000));
  ward.run_for(ms(30000));
  CHECK(ward.sent() == 0);
  CHECK(ward.view(0).state == HealthState::watch);
  REQUIRE(ward.health().shared.size() == 1);
  CHECK(ward.health().shared[0].hosts.size() == 3);
  CHECK_THAT(ward.health().shared[0].what, Catch::Contains("room"));
  ward.ail(1, finding_of(Component::fan, HealthState::evacuating));
  CHECK(ward.comes_to(1, 0));
}

TEST_CASE("with_over_a_third_ill_it_only_tells") {
  Ward ward(ward_options(1, 5));
  ward.fail_supply(0);
  ward.ail(1, finding_of(Component::memory, HealthState::quarantined));
  ward.run_for(ms(30000));
  CHECK(ward.sent() == 0);
  CHECK_THAT(ward.view(0).brake, Catch::Contains("a third"));
  ward.collector(1).findings.clear();
  CHECK(ward.comes_to(0, 0));
}

TEST_CASE("an_emptied_host_does_not_keep_the_next_from_being_emptied") {
  Ward ward(ward_options(1, 4));
  ward.fail_supply(0);
  REQUIRE(ward.comes_to(0, 0));
  ward.run_for(ms(3000));
  ward.fail_supply(1);
  CHECK(ward.comes_to(1, 0));
  CHECK(ward.view(0).state == HealthState::evacuating);
  for (const std::size_t host : {0U, 1U}) ward.collector(host).findings.clear();
  CHECK(ward.comes_to(0, kGuestsEach));
  CHECK(ward.comes_to(1, kGuestsEach));
  ward.check_all_live();
}

TEST_CASE("without_room_for_one_more_death_a_host_is_only_quarantined") {
  auto options = ward_options(1);
  options.guest_gib = 8;  // two hosts have room for all, and one has not
  Ward ward(options);
  ward.fail_supply(0);
  ward.run_for(ms(30000));
  CHECK(ward.sent() == 0);
  CHECK(ward.view(0).state == HealthState::quarantined);
  CHECK_THAT(ward.view(0).brake, Catch::Contains("no room"));
}

TEST_CASE("an_emptied_host_takes_a_guest_that_has_nowhere_else_to_go") {
  Ward ward(ward_options(1));
  ward.fail_supply(0);
  REQUIRE(ward.comes_to(0, 0));
  ward.d.tend(*ward.d.hosts[1], core::Wish::maintain);
  REQUIRE(ward.comes_to(2, ward.d.guests.size()));
  ward.strike_now(FaultKind::power_cut, 2, ms(1000));
  CHECK(ward.comes_to(0, ward.d.guests.size()));
}

TEST_CASE("guests_go_home_and_wait_longer_after_a_relapse") {
  for_seeds(kHealthSeeds, [&](std::uint64_t seed) {
    Ward ward(ward_options(seed));
    const auto rest_after_illness = [&] {
      ward.fail_supply(0);
      REQUIRE(ward.comes_to(0, 0));
      ward.collector(0).findings.clear();
      const auto healed = ward.d.clock.now();
      const auto sent = ward.sent();
      REQUIRE(ward.within(ms(60000), [&] { return ward.sent() > sent; }));
      const auto rest = ward.d.clock.now() - healed;
      REQUIRE(ward.comes_to(0, kGuestsEach));
      return rest;
    };
    CHECK(rest_after_illness() < ms(8000));
    CHECK(rest_after_illness() > ms(12000));
    ward.run_for(ms(5000));
    for (std::size_t guest = 0; guest < kGuestsEach; ++guest)
      CHECK(ward.d.hosts[0]->qemus.contains(ward.d.guests[guest].id));
    CHECK(ward.d.table_of(*ward.d.hosts[0])->health->evacuation == core::HealthEvacuation{});
    CHECK(ward.told(Event::host_healthy, 0) == 2);
    ward.check_all_live();
  });
}

TEST_CASE("a_maintenance_and_an_evacuation_overlap_in_any_order") {
  const bool maintenance_first = GENERATE(false, true);
  const bool maintenance_ends_first = GENERATE(false, true);
  Ward ward(ward_options(1));
  const auto set = [&](bool maintenance, bool on) {
    if (maintenance)
      ward.d.tend(*ward.d.hosts[0], on ? core::Wish::maintain : core::Wish::bring_home);
    else if (on)
      ward.fail_supply(0);
    else
      ward.collector(0).findings.clear();
  };
  set(maintenance_first, true);
  REQUIRE(ward.comes_to(0, kGuestsEach - 1));
  set(!maintenance_first, true);
  REQUIRE(ward.comes_to(0, 0));
  ward.run_for(ms(3000));
  set(maintenance_ends_first, false);
  CHECK_FALSE(ward.within(ms(30000), [&] { return ward.guests_on(0) > 0; }));
  set(!maintenance_ends_first, false);
  CHECK(ward.comes_to(0, kGuestsEach));
  ward.check_all_live();
}

TEST_CASE("a_hot_host_sheds_its_busiest_guest_and_rests") {
  Ward ward(ward_options(1));
  const auto& guests = ward.d.guests;
  ward.collector(0).cpus = {{guests[0].id, 0.5}, {guests[1].id, 0.9}, {guests[2].id, 0.01}};
  ward.ail(0, finding_of(Component::temperature, HealthState::quarantined));
  ward.collector(0).findings[0].load_related = true;
  REQUIRE(ward.comes_to(0, 2));
  CHECK_FALSE(ward.d.hosts[0]->qemus.contains(guests[1].id));
  CHECK(ward.view(0).sheds);
  CHECK_FALSE(ward.within(ms(8000), [&] { return ward.sent() > 1; }));
  REQUIRE(ward.comes_to(0, 1));
  CHECK_FALSE(ward.comes_to(0, 0, ms(40000)));
  ward.collector(0).findings.clear();
  CHECK(ward.comes_to(0, kGuestsEach));
}

TEST_CASE("a_host_that_has_failed_is_on_probation_and_one_that_was_shut_down_is_not") {
  const auto kind = GENERATE(FaultKind::power_cut, FaultKind::shutdown);
  auto options = ward_options(1, 4);
  options.health.probation = ms(120'000);
  Ward ward(options);
  ward.strike_now(kind, 0, ms(10000));
  ward.run_for(ms(60000));
  REQUIRE(ward.d.hosts[0]->loop);
  const bool failed = kind == FaultKind::power_cut;
  CHECK(ward.view(0).probation == failed);
  for (auto& host : ward.d.hosts)  // by its load it would be the first choice
    ward.d.to_daemon(*host, us(10),
                     core::Input{Load{host->index == 0 ? 0U : 900U, 8, 65536, 60000}});
  ward.strike_now(FaultKind::power_cut, 1, ms(1000));
  REQUIRE(ward.comes_to(1, 0));
  CHECK((ward.guests_on(0) == 0) == failed);
  ward.run_for(ms(90000));
  CHECK(ward.view(0).state == HealthState::healthy);
}

TEST_CASE("random_reports_stop_no_guest") {
  for_seeds(kHealthSeeds, [&](std::uint64_t seed) {
    Ward ward(ward_options(seed, 4));
    ward.d.ailments.begin_drawing();
    ward.run_for(ms(200'000));
    CHECK(ward.sent() > 0);
    ward.check_all_live();
  });
}

TEST_CASE("reports_that_change_all_the_time_delay_no_recovery") {
  for_seeds(kHealthSeeds, [&](std::uint64_t seed) {
    const auto recovery_time = [&](bool restless) {
      Ward ward(ward_options(seed, 4));
      const auto dies = (ward.decider() + 1) % 4;
      const auto begin = ward.d.clock.now();
      ward.strike_now(FaultKind::power_cut, dies, ms(1000));
      for (int i = 0; !ward.comes_to(dies, 0, ms(50)); ++i) {
        REQUIRE(i < 1000);
        core::HostHealth report{HealthState::watch};
        report.findings = {finding_of(Component::disk, HealthState::watch)};
        for (auto& host : ward.d.hosts)
          if (restless && host->loop)
            ward.d.to_daemon(*host, us(10), core::Input{i % 2 == 0 ? report : core::HostHealth{}});
      }
      return ward.d.clock.now() - begin;
    };
    CHECK(whole_ms(recovery_time(true)) < whole_ms(recovery_time(false) + ms(300)));
  });
}

}  // namespace wardom::sim::health_cases
