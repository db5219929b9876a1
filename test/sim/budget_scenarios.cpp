// Many migrations at once under tight budgets. The checker WithinBudgets reads every decision; here
// the jobs that libvirt really runs are counted too.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "test/sim/site.hpp"

namespace wardom::sim::budgets_cases {
namespace {

constexpr std::uint64_t kBudgetSeeds = 4;
constexpr std::size_t kGuestsPerHost = 4;

// Four hosts. One job from each and one to each, and two in all.
struct Budgeted : Site {
  std::size_t most_at_once{0};

  explicit Budgeted(std::uint64_t seed) : Site(options(seed)) {
    bring_up_guests(kGuestsPerHost, ms(8000));
  }
  static Options options(std::uint64_t seed) {
    auto options = fast_options(seed, 4, 4 * kGuestsPerHost);
    options.tends = true;
    options.migration.max = options.migration.max_incoming = 1;
    options.migration.max_per_link = 2;
    options.migration.retries = 5;
    return options;
  }
  void migrate(std::size_t guest, std::size_t to) {
    auto& from = *d.runner(d.guests[guest].id);
    core::MigrateGuest request{Ticket{(1ULL << 63) + guest}, d.guests[guest].id, d.hosts[to]->id,
                               ms(590'000)};
    from.moves[request.request.value] = {request.guest, to};
    d.to_daemon(from, us(10), core::Input{std::move(request)});
  }
  bool runs_on(std::size_t guest, std::size_t host) const {
    return d.hosts[host]->qemus.contains(d.guests[guest].id);
  }
  template <class Holds>
  bool within_budgets_until(Holds holds) {
    std::size_t most_of_a_host = 0;
    const bool held = within(ms(500'000), [&] {
      std::size_t all = 0;
      for (const auto& host : d.hosts) {
        const auto incoming = std::ranges::count_if(host->arrivals, [&](const auto& arrival) {
          return std::ranges::any_of(d.hosts, [&](const auto& source) {
            const auto job = source->sending.find(arrival.first);
            return job != source->sending.end() && job->second.job == arrival.second.job;
          });
        });
        most_of_a_host =
            std::max({most_of_a_host, host->sending.size(), static_cast<std::size_t>(incoming)});
        all += host->sending.size();
      }
      most_at_once = std::max(most_at_once, all);
      return holds();
    });
    CHECK(most_of_a_host <= 1);
    CHECK(most_at_once <= 2);
    return held;
  }
};

}  // namespace

TEST_CASE("every_host_sends_all_its_guests_to_the_next_within_the_budgets") {
  for_seeds(kBudgetSeeds, [&](std::uint64_t seed) {
    Budgeted site(seed);
    const auto target = [](std::size_t guest) { return (guest / kGuestsPerHost + 1) % 4; };
    for (std::size_t guest = 0; guest < site.d.guests.size(); ++guest)
      site.migrate(guest, target(guest));
    REQUIRE(site.within_budgets_until([&] {
      return std::ranges::all_of(site.d.hosts,
                                 [](const auto& one) { return one->moves.empty(); }) &&
             site.most_at_once > 0;
    }));
    for (std::size_t guest = 0; guest < site.d.guests.size(); ++guest)
      CHECK(site.runs_on(guest, target(guest)));
    CHECK(site.most_at_once == 2);
  });
}

TEST_CASE("the_budgets_and_the_queues_outlive_the_decider") {
  for_seeds(kBudgetSeeds, [&](std::uint64_t seed) {
    Budgeted site(seed);
    std::vector<std::size_t> others;
    std::size_t decider = 0;
    for (std::size_t host = 0; host < 4; ++host)
      if (site.owns_lock(host))
        decider = host;
      else
        others.push_back(host);
    for (const std::size_t source : {others[0], others[1]})
      for (std::size_t i = 0; i < kGuestsPerHost; ++i)
        site.migrate(source * kGuestsPerHost + i, others[2]);
    REQUIRE(site.within_budgets_until([&] { return site.most_at_once > 0; }));
    const auto version = site.d.hosts[others[0]]->loop->member().version();
    site.strike_now(FaultKind::daemon_kill, decider, ms(20000));
    REQUIRE(site.within_budgets_until(
        [&] { return site.d.hosts[others[2]]->qemus.size() == 3 * kGuestsPerHost; }));
    CHECK(site.d.hosts[others[0]]->loop->member().version() > version);
  });
}

TEST_CASE("two_hosts_are_emptied_for_maintenance_within_the_budgets") {
  for_seeds(kBudgetSeeds, [&](std::uint64_t seed) {
    Budgeted site(seed);
    site.d.tend(*site.d.hosts[0], core::Wish::maintain);
    site.d.tend(*site.d.hosts[1], core::Wish::maintain);
    const auto on_both = [&](std::size_t first) {
      return site.d.hosts[first]->qemus.size() + site.d.hosts[first + 1]->qemus.size();
    };
    REQUIRE(site.within_budgets_until([&] { return on_both(2) == site.d.guests.size(); }));
    site.d.tend(*site.d.hosts[0], core::Wish::bring_home);
    REQUIRE(site.within_budgets_until([&] { return on_both(0) == kGuestsPerHost; }));
  });
}

}  // namespace wardom::sim::budgets_cases
