// What a dry run and `whatif` say is what a command, a maintenance and a recovery then do, in
// domains with drawn rules, illnesses and maintenances.
#include <cstddef>
#include <cstdint>
#include <map>

#include "libha/core/migration/planner.hpp"
#include "libha/core/placement/arrivals.hpp"
#include "test/sim/site.hpp"

namespace wardom::sim::planner_cases {
namespace {

constexpr std::uint64_t kPlannerSeeds = 20;
constexpr std::size_t kGuestsOnEach = 2;

struct DrawnDomain : Site {
  Stream draw;

  static Options options_for(std::uint64_t seed) {
    const std::size_t hosts = 3 + seed % 4;
    auto options = fast_options(seed, hosts, hosts * kGuestsOnEach);
    options.health = acting_health();
    options.lease = true;
    options.answers_lost = false;
    options.guest_gib = seed % 3 == 0 ? 20 : 4;
    return options;
  }

  explicit DrawnDomain(std::uint64_t seed) : Site(options_for(seed)), draw(seed, 1) {
    d.ailments.begin_reporting();
    for (const auto& guest : d.guests)
      for (const double cpus = static_cast<double>(draw.below(100)) / 100; auto& host : d.hosts)
        d.ailments.of(*host).cpus[guest.id] = cpus;
    bring_up_guests(kGuestsOnEach, ms(8000));
    for (const auto& guest : d.guests) draw_rule(guest);
    run_for(ms(3000));
    if (draw.chance(600)) {
      const auto state =
          draw.chance(600) ? core::HealthState::evacuating : core::HealthState::quarantined;
      d.ailments.of(any_host()).findings = {
          {core::Component::power, "part", "rule", core::Basis::fact, state, "it is broken"}};
    }
    if (draw.chance(300)) d.tend(any_host(), core::Wish::maintain);
    run_for(2 * core::kArrivalTime);
  }

  Host& any_host() { return *d.hosts[draw.below(d.hosts.size())]; }
  GuestTruth& any_guest() { return d.guests[draw.below(d.guests.size())]; }

  void draw_rule(const GuestTruth& guest) {
    using core::GuestChange;
    GuestChange change;
    change.to.rules = {{any_host().id}, {any_host().id}, {"group"}, {}};
    if (draw.chance(300)) change.named.set(GuestChange::kAvoid);
    if (draw.chance(200) && change.to.rules.prefer != change.to.rules.avoid)
      change.named.set(GuestChange::kPrefer);
    if (draw.chance(200)) change.named.set(GuestChange::kApart);
    if (change.named.any()) d.balancing.set(guest.id, change);
  }

  HostId place_of(GuestId guest) {
    const auto* host = d.runner(guest);
    return host == nullptr ? kNoHost : host->id;
  }
  static HostId dry_run(const Host& host, const GuestEntry& guest) {
    return host.loop->member().plan_migration({guest, host.id}, host.loop->now().at).best();
  }
};

}  // namespace

TEST_CASE("a_migration_goes_where_its_dry_run_said") {
  std::map<bool, int> refusals;
  for_seeds(kPlannerSeeds, [&](std::uint64_t seed) {
    DrawnDomain site(seed);
    for (int round = 0; round < 3; ++round) {
      const auto& guest = site.any_guest();
      auto& from = *site.d.runner(guest.id);
      const HostId named = site.draw.chance(600) ? site.any_host().id : kNoHost;
      const HostId said = site.d.operations.migrate(from, guest, named);
      ++refusals[said == kNoHost];
      site.within(ms(20000), [&] {
        return site.place_of(guest.id) != from.id && site.place_of(guest.id) != kNoHost;
      });
      CHECK(site.place_of(guest.id) == (said == kNoHost ? from.id : said));
      site.run_for(ms(60000));
    }
  });
  CHECK(refusals[true] >= 5);
  CHECK(refusals[false] >= 10);
}

TEST_CASE("a_maintenance_sends_its_first_guest_where_a_dry_run_said") {
  for_seeds(kPlannerSeeds, [&](std::uint64_t seed) {
    DrawnDomain site(seed);
    auto& host = *site.d.runner(site.any_guest().id);
    std::map<GuestId, HostId> said;
    for (const auto& own : host.loop->member().own_table().guests)
      if (host.qemus.contains(own.guest)) said[own.guest] = DrawnDomain::dry_run(host, own);
    site.d.tend(host, core::Wish::maintain);
    const auto queue = [&] { return host.loop->member().migration_queue(host.loop->now().at); };
    if (!site.within(ms(10000),
                     [&] { return !queue().empty() && queue().front().to != kNoHost; })) {
      for (const auto& [guest, to] : said) CHECK(to == kNoHost);
      return;
    }
    const GuestId first = queue().front().guest;
    CHECK(site.within(ms(30000), [&] { return site.place_of(first) == said.at(first); }));
  });
}

TEST_CASE("a_recovery_goes_where_whatif_said_on_any_host") {
  for_seeds(kPlannerSeeds, [&](std::uint64_t seed) {
    DrawnDomain site(seed);
    auto& victim = *site.d.runner(site.any_guest().id);
    const auto& asked = *site.any_host().loop;
    const auto said = asked.member().foresee({victim.id}, asked.now().at);
    REQUIRE(said.size() == victim.qemus.size());
    std::map<GuestId, HostId> first_runs;
    site.d.on_runs = [&](const Host& host, GuestId guest) { first_runs.emplace(guest, host.id); };
    site.d.power_off(victim, false, kLateAfterOff);
    site.run_for(ms(30000));
    for (const auto& one : said) {
      INFO(one.seeker.name << ": " << one.place.why);
      CHECK(first_runs[one.seeker.guest].value == one.place.target.value);
    }
  });
}

}  // namespace wardom::sim::planner_cases
