#include "libha/core/lock/ballot_schedule.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

TEST_CASE("candidates_ballot_in_the_order_of_their_rank", "[ballot_schedule]") {
  BallotSchedule schedule{Timing{}};
  CHECK(schedule.on_free(LockVersion{1}, at(0)));
  CHECK_FALSE(schedule.own_turn());
  schedule.set_rank(2);
  CHECK_FALSE(schedule.on_free(LockVersion{1}, at(300)));
  CHECK(schedule.own_turn() == at(0) + 2 * kRankPause);
  CHECK(schedule.on_free(LockVersion{2}, at(400)));
  CHECK(schedule.own_turn() == at(400) + 2 * kRankPause);
}

TEST_CASE("the_first_retry_of_a_ballot_waits_only_after_a_duel", "[ballot_schedule]") {
  Turns t;
  BallotSchedule schedule{Timing{}};
  schedule.on_free(LockVersion{1}, at(0));
  schedule.set_rank(1);
  SECTION("a failed write") {
    schedule.on_ballot_failed(false, t.turn(1000));
    CHECK(schedule.own_turn() == at(1000));
  }
  SECTION("a duel") {
    schedule.on_ballot_failed(true, t.turn(1000));
    CHECK(schedule.own_turn() >= at(1000) + kRankPause);
    CHECK(schedule.own_turn() < at(1000) + kRankPause + kBallotBackOff);
  }
}

TEST_CASE("failed_directory_changes_back_off_until_one_is_decided", "[ballot_schedule]") {
  BallotSchedule schedule{Timing{}};
  schedule.on_directory_change_failed(at(0));
  schedule.on_directory_change_failed(at(10'000));
  CHECK_FALSE(schedule.may_change_directory(at(29'999)));
  CHECK(schedule.may_change_directory(at(30'000)));
  schedule.on_decided();
  schedule.on_directory_change_failed(at(30'000));
  CHECK(schedule.may_change_directory(at(40'000)));
}
