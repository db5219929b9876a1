#include "libha/core/lock/stale_votes.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/core_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

TEST_CASE("a_stale_vote_outside_the_ring_is_waited_for", "[stale_votes]") {
  StaleVotes stale{Timing{}};
  OtherVote other{kPeer, false, at(0), LockVersion{1}};
  std::vector ring{kSelf};
  LockVersion peer_cleared;
  const auto waits = [&](std::int64_t ms) {
    stale.advance(LockVersion{2}, seconds{10}, at(ms));
    stale.check({other}, ring, peer_cleared);
    CHECK((stale.cleared() == LockVersion{2}) == !stale.waiting());
    return stale.waiting();
  };
  REQUIRE(waits(0));
  CHECK_THAT(stale.why_waiting(at(0)), Catch::Contains("host 2"));

  SECTION("until its slot withdraws it") {
    other.under = {};
    CHECK_FALSE(waits(100));
  }
  SECTION("not by a read from before the version was known") {
    other.under = {};
    other.read_issued = at(-1);
    CHECK(waits(100));
  }
  SECTION("until a host of the ring has cleared the version") {
    peer_cleared = LockVersion{2};
    CHECK_FALSE(waits(100));
  }
  SECTION("until corosync has forgotten it by both clocks") {
    CHECK(waits(10'000));
    CHECK_FALSE(waits(10'300));
  }
  SECTION("again when a dead host has booted") {
    other.dead = true;
    CHECK_FALSE(waits(100));
    other.dead = false;
    CHECK(waits(200));
  }
  SECTION("again when a host has left the ring") {
    ring.push_back(kPeer);
    CHECK_FALSE(waits(100));
    ring.pop_back();
    CHECK(waits(200));
  }
}
