#include "libha/core/balance/planner.hpp"

#include <catch2/catch.hpp>
#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "test/unit/core/balance/scenes.hpp"

namespace wardom::core {
namespace {

using Catch::Contains;
using Counts = std::vector<unsigned>;
using Names = std::vector<std::string>;

BalanceMove only_move(const BalancePlan& plan) {
  REQUIRE(plan.moves.size() == 1);
  return plan.moves.front();
}

RuleConflict only_conflict(const BalancePlan& plan) {
  CHECK(plan.moves.empty());
  REQUIRE(plan.conflicts.size() == 1);
  return plan.conflicts.front();
}

TEST_CASE_METHOD(Staged, "busy_guests_on_one_host_are_spread_with_the_fewest_migrations") {
  const auto busy = GENERATE(4U, 5U, 6U);
  scene.policy.eagerness = GENERATE(1U, 3U, 5U);
  hosts(3, 2);
  guests(busy, 1, 1000);
  CHECK(settle().size() == busy - 2);
  CHECK(counts().front() == 2);
}

TEST_CASE_METHOD(Staged, "a_small_host_that_is_just_full_is_relieved_by_an_idle_one") {
  hosts(3, 2);
  guests(3, 1, 1000);
  CHECK(settle().size() == 2);
  CHECK(counts() == Counts{1, 1, 1});
}

TEST_CASE_METHOD(Staged, "a_migration_has_its_figures_and_hosts_their_loads_before_and_after") {
  hosts(2, 2, 10240);
  guests(3, 1, 900);
  host(1).other_cpu = 100;
  const auto planned = plan();
  const auto move = only_move(planned);
  CHECK(move.reason == BalanceReason::contention);
  CHECK(move.why ==
        "host 1 is asked for 2.8 of its 2 processors; with this guest's 0.9, host 2 comes to 45 %");
  CHECK(move.gain > move.cost);
  CHECK(std::chrono::duration<double>(move.time).count() == Approx(3).epsilon(0.05));
  CHECK(planned.hosts == std::vector<HostBalance>{{nth_host(1), true, {1400, 300}, {950, 200}},
                                                  {nth_host(2), true, {0, 0}, {450, 100}}});
}

TEST_CASE_METHOD(Staged, "unevenness_without_contention_moves_nothing") {
  scene.policy.eagerness = 5;
  hosts(3, 8);
  guests(6, 1, 1000);
  CHECK(plan().moves.empty());
}

TEST_CASE_METHOD(Staged, "a_migration_must_pay_for_itself_and_eagerness_says_how_soon") {
  hosts(2, 16, 1U << 20U);
  guests(16, 1, 1000, 32768);
  host(1).other_cpu = 700;
  host(1).pace.bytes_per_second = 50'000'000;
  CHECK(plan().moves.empty());
  scene.policy.eagerness = 5;
  CHECK(only_move(plan()).cost > 600);
}

TEST_CASE_METHOD(Staged, "of_equally_busy_guests_the_one_that_migrates_fastest_goes") {
  hosts(2, 4);
  guest(1, 2500, 16384);
  guest(1, 2500, 2048);
  CHECK(only_move(plan()).name == "g1");
}

TEST_CASE_METHOD(Staged, "guests_whose_demand_swings_are_parted_before_the_host_is_full") {
  scene.policy.eagerness = 5;
  hosts(2, 16);
  guests(2, 1, 6000);
  REQUIRE(plan().moves.empty());
  for (auto& one : scene.guests) one.demand->cpu_spread = 4000;
  CHECK_THAT(only_move(plan()).why, Contains("give or take 5.7"));
}

TEST_CASE_METHOD(Staged, "a_round_has_at_most_max_migrations") {
  scene.policy.max_migrations = 2;
  hosts(4, 2);
  guests(8, 1, 1000);
  CHECK(plan().moves.size() == 2);
}

TEST_CASE_METHOD(Staged, "nothing_moves_without_figures_or_rest_or_to_a_host_that_is_not_well") {
  hosts(2, 2);
  guests(3, 1, 1000);
  REQUIRE(plan().moves.size() == 1);
  const auto obstacle = GENERATE(range(0, 11));
  CAPTURE(obstacle);
  for (auto& one : scene.guests) {
    if (obstacle == 0) one.demand.reset();
    if (obstacle == 1) one.movable = false;
    if (obstacle == 2) one.here_for = scene.policy.rest - std::chrono::seconds{1};
    if (obstacle == 3) one.seeker.rules.avoid = {nth_host(2)};
    if (obstacle == 4) one.seeker.rules.prefer = {nth_host(1)};
    if (obstacle == 5) one.seeker.disks_on = nth_host(1);
  }
  host(1).known = obstacle != 6;
  host(2).known = obstacle != 7;
  host(2).ill = obstacle == 8;
  host(2).candidate.last_choice = obstacle == 9;
  host(2).memory_pressure = obstacle == 10 ? 200 : 0;
  CHECK(plan().moves.empty());
}

TEST_CASE_METHOD(Staged, "a_guest_without_figures_is_feared_to_be_busy_on_a_target") {
  hosts(2, 2);
  guests(3, 1, 1000);
  guest(2, 1500).demand.reset();
  CHECK(plan().moves.empty());
}

TEST_CASE_METHOD(Staged, "huge_pages_are_not_given_away_twice") {
  hosts(2, 2);
  guests(6, 1, 1000);
  for (auto& one : scene.guests) one.seeker.needs = {"hugepages:2048KiB=960"};
  host(2).candidate.offers = {"default-hugepages:2048KiB", "free-hugepages:2048KiB=1000"};
  CHECK(plan().moves.size() == 1);
}

TEST_CASE_METHOD(Staged, "memory_pressure_moves_a_guest_only_off_a_host_that_is_short_of_memory") {
  hosts(3, 8, 16384);
  guests(3, 1, 100, 4096);
  host(1).memory_pressure = 300;
  CHECK(plan().moves.empty());
  host(1).candidate.load.memory_free_mib -= 4000;
  CHECK_THAT(only_move(plan()).why, Contains("wait for memory 30 % of the time"));
}

TEST_CASE_METHOD(Staged, "a_full_link_is_contention_where_its_rate_is_known") {
  const std::string traffic = GENERATE("network", "disk");
  hosts(2, 8);
  guests(2, 1, 100);
  for (auto& one : scene.guests)
    (traffic == "disk" ? one.demand->disk_kib_per_second : one.demand->network_kib_per_second) =
        600'000;
  CHECK(plan().moves.empty());
  host(1).network_kib_per_second = host(2).network_kib_per_second = 1'000'000;
  CHECK_THAT(only_move(plan()).why, Contains(traffic + " traffic on host 1 is 120 %"));
}

TEST_CASE_METHOD(Staged, "broken_rules_are_mended_before_contention_and_without_rest") {
  hosts(3, 2);
  host(3).candidate.labels = {"ssd"};
  guests(4, 1, 1000);
  guest(2, 0).seeker.rules.avoid = {nth_host(2)};
  guest(2, 0).seeker.rules.labels = {"ssd"};
  guest(2, 0).seeker.rules.apart = {"db"};
  guest(2, 0).seeker.rules.apart = {"db"};
  for (std::size_t i = 4; i < 8; ++i) scene.guests[i].here_for = {};
  guest(3, 0).seeker.rules.prefer = {nth_host(2)};
  const auto planned = plan();
  Names whys;
  for (const auto& move : planned.moves) whys.push_back(move.name + ": " + move.why);
  CHECK(whys == Names{"g4: host 2 is to be avoided", "g5: host 2 has no label ssd",
                      "g6: host 2 has 2 guests of group db, which are to be apart",
                      "g8: it prefers host 2, which has 64512 MiB of room for its 1024 MiB"});
  CHECK(planned.conflicts.empty());
}

TEST_CASE_METHOD(Staged, "a_guest_makes_way_for_one_of_its_group_that_can_go_nowhere_else") {
  hosts(3, 2);
  guest(1, 0).seeker.rules = {{}, {nth_host(1), nth_host(3)}, {"db"}, {}};
  guest(2, 0).seeker.rules.apart = {"db"};
  const auto first = plan();
  CHECK_THAT(only_move(first).why, Contains("it makes way for g0"));
  CHECK(first.conflicts.empty());
  CHECK(settle().size() == 2);
  CHECK(scene.guests[0].host == nth_host(2));
}

TEST_CASE_METHOD(Staged, "rules_that_cannot_all_hold_are_named_with_their_guests") {
  hosts(2, 2);
  SECTION("more guests apart than hosts") {
    for (const unsigned on : {1, 1, 2}) guest(on, 0).seeker.rules.apart = {"db"};
    const auto conflict = only_conflict(plan());
    CHECK(conflict.guests == Names{"g0", "g1", "g2"});
    CHECK(conflict.what ==
          "g0, g1, g2: host 1 has 2 guests of group db, which are to be apart, but rules and "
          "needs allow no other host; change the rules, or add a host");
  }
  SECTION("a label that no host has") {
    guest(1, 0).seeker.rules.labels = {"gpu"};
    CHECK_THAT(only_conflict(plan()).what, Contains("g0: host 1 has no label gpu"));
  }
  SECTION("two that are to be apart prefer one host") {
    for (const unsigned on : {1, 2}) guest(on, 0).seeker.rules = {{nth_host(1)}, {}, {"db"}, {}};
    CHECK(only_conflict(plan()).guests == Names{"g0", "g1"});
  }
  SECTION("pinned") {
    guest(1, 0).seeker.rules.avoid = {nth_host(1)};
    scene.guests[0].movable = false;
    CHECK_THAT(only_conflict(plan()).what, Contains("pinned"));
  }
  SECTION("no memory") {
    guest(1, 0, 40000).seeker.rules.avoid = {nth_host(1)};
    guest(2, 0, 40000);
    CHECK_THAT(only_conflict(plan()).what, Contains("has the memory"));
  }
  SECTION("stale figures are no conflict") {
    guest(1, 0).seeker.rules.avoid = {nth_host(1)};
    host(2).known = false;
    CHECK(plan().moves.empty());
    CHECK(plan().conflicts.empty());
  }
}

TEST_CASE_METHOD(Staged, "scattered_memory_is_gathered_for_a_guest_that_would_find_no_room") {
  hosts(3, 8, 16384);
  guest(1, 0, 12000);
  guests(3, 2, 0, 2000);
  guests(3, 3, 0, 2000);
  const auto move = only_move(plan());
  CHECK(move.reason == BalanceReason::room);
  CHECK_THAT(move.why, Contains("if host 1 died, g0 (12000 MiB) would find no host with room"));
  CHECK(settle().size() == 1);
}

TEST_CASE_METHOD(Staged, "room_is_mended_for_as_many_deaths_as_are_to_be_tolerated") {
  hosts(2, 8, 12000);
  hosts(2, 8, 16000);
  guest(1, 0, 11000).movable = false;
  guest(2, 0, 5000).movable = false;
  guests(2, 3, 0, 3000);
  guest(4, 0, 3500);
  REQUIRE(plan().moves.empty());
  scene.placement.tolerate = 2;
  const auto moves = plan().moves;
  REQUIRE_FALSE(moves.empty());
  CHECK(moves.front().reason == BalanceReason::room);
}

TEST_CASE_METHOD(Staged, "a_host_is_cleared_of_a_group_for_a_guest_that_has_no_other") {
  hosts(4, 8);
  guest(1, 0).seeker.rules = {{}, {nth_host(3), nth_host(4)}, {"db"}, {}};
  guest(2, 0).seeker.rules.apart = {"db"};
  CHECK_THAT(only_move(plan()).why, Contains("without a guest of its group"));
}

TEST_CASE_METHOD(Staged, "contention_is_borne_rather_than_the_room_for_a_death_taken") {
  hosts(3, 4, 16384);
  guest(1, 4000, 14000).movable = false;
  guests(2, 2, 3000, 3000);
  CHECK(plan().moves.empty());
  scene.guests[0].seeker.memory_kib /= 2;
  CHECK(only_move(plan()).to == nth_host(3));
}

TEST_CASE_METHOD(Staged, "a_recovered_guest_goes_home_unless_that_causes_contention") {
  hosts(2, 4);
  guest(1, 1000).home = nth_host(2);
  CHECK(only_move(plan()).reason == BalanceReason::home);
  guest(2, 2800);
  CHECK(plan().moves.empty());
}

TEST_CASE_METHOD(Staged, "pack_empties_the_least_used_hosts_as_far_as_no_contention_arises") {
  scene.policy.goal = BalanceGoal::pack;
  scene.policy.max_migrations = 1;
  hosts(3, 8);
  guests(4, 1, 1000);
  guests(3, 2, 1000);
  guests(2, 3, 1000);
  const auto moves = settle();
  REQUIRE(moves.size() == 2);
  for (const auto& move : moves) {
    CHECK(move.reason == BalanceReason::pack);
    CHECK(move.from == nth_host(3));
  }
}

TEST_CASE_METHOD(Staged, "pack_leaves_a_host_alone_that_cannot_be_emptied") {
  scene.policy.goal = BalanceGoal::pack;
  hosts(2, 8);
  guests(3, 1, 100);
  guests(2, 2, 100);
  scene.guests.back().movable = false;
  CHECK(plan().moves.empty());
}

TEST_CASE_METHOD(Staged, "scenes_without_hosts_or_sizes_have_an_empty_plan") {
  CHECK(plan() == BalancePlan{});
  guest(7, 1000);
  CHECK(plan_balance(scene) == BalancePlan{});
  hosts(7, 0, 0);
  CHECK(plan().moves.empty());
}

}  // namespace
}  // namespace wardom::core
