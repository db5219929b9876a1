// Drawn scenes, round after round: every plan is safe, and the rounds come to an end.
#include <algorithm>
#include <catch2/catch.hpp>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/balance/planner.hpp"
#include "libha/core/placement/filters.hpp"
#include "libha/core/placement/placement.hpp"
#include "test/unit/core/balance/scenes.hpp"

namespace wardom::core {
namespace {

class DrawnScene : public Staged {
 public:
  explicit DrawnScene(unsigned seed) : random_(seed) {
    scene.policy.goal = seed % 2 == 0 ? BalanceGoal::spread : BalanceGoal::pack;
    scene.policy.eagerness = seed % 5 + 1;
    scene.policy.max_migrations = 1 + below(5);
    scene.placement.tolerate = below(3);
    const auto host_count = 2 + below(5);
    for (unsigned i = 1; i <= host_count; ++i) {
      hosts(1, 4U << below(2), 16384U << below(2));
      if (below(2) == 0) host(i).candidate.labels = {"ssd"};
      host(i).other_cpu = below(500);
      host(i).network_kib_per_second = 100'000;
      host(i).ill = below(15) == 0;
      host(i).known = below(15) != 0;
    }
    const auto most_cpu = 500 + below(3000);
    const bool has_rules = below(3) != 0;
    for (unsigned left = host_count * (1 + below(5)); left > 0; --left) {
      const auto on = 1 + std::min(below(host_count), below(host_count));
      const std::uint64_t mib = 512U << below(5);
      if (room_mib(counted().hosts[on - 1].candidate, scene.placement) < mib) continue;
      auto& one = guest(on, below(most_cpu), mib);
      one.demand->cpu_spread = below(one.demand->cpu / 2 + 1);
      one.demand->network_kib_per_second = below(30'000);
      one.movable = below(12) != 0;
      if (below(5) == 0) one.home = any_host();
      if (has_rules) draw_rules(one.seeker.rules);
    }
  }

  // Each figure is off by up to so many permille.
  BalanceScene measured(unsigned noise) {
    auto seen = counted();
    const auto waver = [&](std::uint32_t& figure) {
      figure = figure * (1000 - noise + below(2 * noise + 1)) / 1000;
    };
    for (auto& one : seen.guests) {
      waver(one.demand->cpu);
      waver(one.demand->cpu_spread);
      waver(one.demand->network_kib_per_second);
    }
    for (auto& one : seen.hosts) {
      waver(one.other_cpu);
      auto& free = one.candidate.load.memory_free_mib;
      free -= std::min<std::uint64_t>(free, below(noise + 1));
    }
    return seen;
  }

  unsigned below(std::size_t limit) { return static_cast<unsigned>(random_() % limit); }

 private:
  HostId any_host() { return nth_host(1 + below(scene.hosts.size())); }

  void draw_rules(GuestRules& rules) {
    if (below(8) == 0) rules.prefer = {any_host(), any_host()};
    if (below(8) == 0) rules.avoid = {any_host()};
    if (below(8) == 0) rules.labels = {"ssd"};
    for (const char* group : {"a", "b"})
      if (below(8) == 0) rules.apart.emplace_back(group);
  }

  std::mt19937 random_;
};

// By placement itself: the hosts whose guests would all be restarted.
std::set<HostId> covered_deaths(const BalanceScene& scene) {
  std::set<HostId> covered;
  for (const auto& dies : scene.hosts) {
    std::vector<Candidate> others;
    std::vector<Seeker> seekers;
    for (const auto& one : scene.hosts)
      if (&one != &dies) others.push_back(one.candidate);
    for (const auto& one : scene.guests)
      if (one.host == dies.candidate.host) seekers.push_back(one.seeker);
    if (std::ranges::none_of(place(seekers, others, scene.placement), [](const Place& one) {
          return one.target == kNoHost &&
                 std::ranges::count(one.rejected, Obstacle::memory, &Rejection::obstacle) > 0;
        }))
      covered.insert(dies.candidate.host);
  }
  return covered;
}

// No guest leaves, and placement takes each one where it is sent.
void check_targets(DrawnScene& drawn, const BalancePlan& plan) {
  auto scene = drawn.counted();
  REQUIRE(plan.moves.size() <= scene.policy.max_migrations);
  std::set<GuestId> moved;
  for (const auto& move : plan.moves) {
    const auto& guest = drawn.guest_of(move);
    auto& to = scene.hosts.at(move.to.value - 1U);
    CAPTURE(move.name, move.why);
    REQUIRE(moved.insert(move.guest).second);
    REQUIRE((guest.movable && guest.host == move.from && move.to != move.from));
    REQUIRE((drawn.host(move.from.value).known && to.known && !to.ill));
    REQUIRE(place({guest.seeker}, {to.candidate}, scene.placement).front().target == move.to);
    to.candidate.promised_mib += need_mib(guest.seeker.memory_kib);
    for (const auto& group : guest.seeker.rules.apart) to.candidate.apart.push_back(group);
  }
}

unsigned seeds(unsigned usual) {
  const char* wanted = std::getenv("WARDOM_BALANCE_SEEDS");
  return wanted == nullptr ? usual : static_cast<unsigned>(std::stoul(wanted));
}

TEST_CASE("under_a_steady_load_no_guest_goes_back_and_forth_and_the_rounds_come_to_an_end") {
  const unsigned noise = GENERATE(0U, 20U);
  constexpr unsigned kRounds = 40;
  std::map<BalanceReason, unsigned> reasons;
  for (unsigned seed = 0; seed < seeds(noise == 0 ? 400 : 60); ++seed) {
    DrawnScene drawn(seed);
    unsigned mendings = 0;
    std::map<std::pair<GuestId, HostId>, unsigned> left;  // after so many mendings
    std::map<GuestId, unsigned> returns;
    std::string story;
    unsigned quiet = 0;
    for (unsigned round = 0; round < 5 * kRounds && quiet < (noise == 0 ? 1 : kRounds); ++round) {
      const auto plan = plan_balance(drawn.measured(noise));
      quiet = plan.moves.empty() ? quiet + 1 : 0;
      for (const auto& move : plan.moves) {
        story += "\n" + std::to_string(round) + " " + move.name + " " +
                 std::to_string(move.from.value) + ">" + std::to_string(move.to.value) + " " +
                 to_text(move.reason) + ": " + move.why;
        CAPTURE(seed, noise, story);
        // Only the mending of a rule or of the room may have a guest return, and only once.
        const bool mends = move.reason <= BalanceReason::room;
        if (const auto was = left.find({move.guest, move.to}); was != left.end()) {
          REQUIRE((mends || mendings > was->second));
          REQUIRE(++returns[move.guest] == 1);
        }
        left[{move.guest, move.from}] = mendings;
        if (mends) ++mendings;
        drawn.carry_out(move);
        ++reasons[move.reason];
      }
    }
    CAPTURE(seed, noise, story);
    REQUIRE(quiet == (noise == 0 ? 1 : kRounds));
  }
  if (noise == 0) CHECK(reasons.size() == 5);
}

TEST_CASE("no_plan_breaks_a_rule_or_takes_the_room_for_a_death_whichever_migrations_fail") {
  for (unsigned seed = 0; seed < seeds(200); ++seed) {
    CAPTURE(seed);
    DrawnScene drawn(seed);
    for (unsigned round = 0; round < 10; ++round) {
      const auto plan = drawn.plan();
      if (plan.moves.empty()) break;
      check_targets(drawn, plan);
      const auto before = covered_deaths(drawn.counted());
      for (const auto& move : plan.moves)
        if (drawn.below(3) != 0) drawn.carry_out(move);
      REQUIRE(std::ranges::includes(covered_deaths(drawn.counted()), before));
    }
  }
}

TEST_CASE("a_plan_does_not_depend_on_the_order_of_hosts_and_guests") {
  for (unsigned seed = 0; seed < 40; ++seed) {
    auto scene = DrawnScene(seed).counted();
    const auto plan = plan_balance(scene);
    std::ranges::reverse(scene.hosts);
    std::ranges::reverse(scene.guests);
    CAPTURE(seed);
    REQUIRE(plan_balance(scene) == plan);
  }
}

}  // namespace
}  // namespace wardom::core
