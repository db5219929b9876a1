#include "libha/core/migration/budget.hpp"

#include <catch2/catch.hpp>
#include <chrono>

#include "core/decider_samples.hpp"

namespace wardom::core::sample {

TEST_CASE("each_budget_counts_its_own_jobs", "[budget]") {
  MigrationPolicy one_each;
  one_each.max = one_each.max_incoming = one_each.max_per_link = 1;
  MigrationLoad load;
  load.add({guest_id(1), kSelf, kPeer, Link::storage});
  CHECK(load.exhausted({guest_id(2), kSelf, kThird, Link::mgmt}, one_each) == Budget::source);
  CHECK(load.exhausted({guest_id(2), kThird, kPeer, Link::mgmt}, one_each) == Budget::target);
  CHECK(load.exhausted({guest_id(2), kPeer, kThird, Link::storage}, one_each) == Budget::link);
  CHECK(load.exhausted({guest_id(2), kPeer, kThird}, one_each) == Budget::link);
  CHECK_FALSE(load.exhausted({guest_id(2), kPeer, kThird, Link::mgmt}, one_each));
  CHECK_FALSE(load.exhausted({guest_id(1), kSelf, kPeer, Link::storage}, one_each));
}

TEST_CASE("a_hand_over_counts_without_its_assignment_until_its_source_is_dead", "[budget]") {
  Cluster cluster;
  auto sent = held_guest(1);
  sent.hand_over = HandOver{kThird, Generation{2}};
  cluster.give(kPeer, sent);
  CHECK(MigrationLoad(cluster.board, nullptr).any_other_than(guest_id(2)));
  cluster.bury(kPeer);
  CHECK_FALSE(MigrationLoad(cluster.board, nullptr).any_other_than(guest_id(2)));
}

TEST_CASE("jobs_that_leave_or_enter_a_host_share_its_link_less_the_reserve", "[budget]") {
  MigrationLoad load;
  const MigrationJob job{guest_id(1), kSelf, kPeer, Link::storage};
  load.add(job);
  load.add({guest_id(2), kThird, kSelf, Link::storage});
  load.add({guest_id(3), kSelf, kThird, Link::mgmt});
  CHECK(load.share(job, kSelf, 1000, {}) == 400);
  CHECK(load.share(job, kPeer, 1000, {}) == 800);
  CHECK(load.share(job, kSelf, 1, {}) == 1);  // 0 would be no limit
  CHECK(load.share(job, kSelf, 0, {}) == 0);
}

TEST_CASE("a_long_wait_goes_before_priority_and_priority_before_arrival", "[budget]") {
  const std::chrono::seconds moment{1};
  CHECK(MigrationRank(0, moment, 1) < MigrationRank(0, moment, 2));
  CHECK(MigrationRank(5, moment, 2) < MigrationRank(0, moment, 1));
  CHECK(MigrationRank(-1000, kMigrationAgingPeriod, 2) < MigrationRank(1000, moment, 1));
}

}  // namespace wardom::core::sample
