#include "libha/core/decider/assign_requests.hpp"

#include <catch2/catch.hpp>

#include "core/decider_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

namespace {

// Host 2 holds guest 1.
struct Requesting : Cluster {
  Capacity capacity{evidence, board, cell, liveness, {}};
  Assignments assignments{evidence, board, cell, liveness};
  StartDelays delays{evidence, board, liveness};
  OtherDomains others{{}, evidence, board};
  AssignRequests requests{evidence,    board,  cell,   liveness, capacity,
                          assignments, delays, others, {}};

  Requesting() { give(kPeer, held_guest(1)); }
  bool grants(const PleaseAssign& request, std::int64_t ms = 0) {
    REQUIRE(requests.enqueue(request));
    requests.answer_all(turn(ms));
    return assignments.is_open(request.guest);
  }
};

}  // namespace

TEST_CASE("only_a_guest_without_a_live_owner_is_assigned_for_protection", "[assign_requests]") {
  Requesting c;
  c.hear(kThird, 0);
  CHECK_FALSE(c.grants({kThird, boot(5), {}, guest_id(1)}));
  CHECK_FALSE(c.grants({kThird, boot(4), {}, guest_id(2)}));
  REQUIRE(c.grants({kThird, boot(5), {}, guest_id(2)}));
  CHECK(c.assignments.all().at(0).cause == Cause::protect);
}

TEST_CASE("a_requested_start_waits_for_late_writes_and_a_heard_host", "[assign_requests]") {
  Requesting c;
  c.bury(kPeer, Proof::lease_expired);
  const PleaseAssign start{kThird, boot(5), {}, guest_id(1), 0, true};
  c.hear(kThird, 0);
  CHECK_FALSE(c.grants(start, 0));
  CHECK_FALSE(c.grants(start, 11'000));
  c.hear(kThird, 11'000);
  REQUIRE(c.grants(start, 11'000));
  CHECK(c.assignments.all().at(0).from == kPeer);
}

TEST_CASE("a_migration_needs_the_holder_and_a_fit_destination", "[assign_requests]") {
  Requesting c;
  c.hear(kPeer, 0);
  const PleaseAssign migrate{kPeer, boot(5), {}, guest_id(1), 0, false, kThird};
  CHECK_FALSE(c.grants(migrate));
  c.hear(kThird, 0);
  CHECK_FALSE(c.grants({kThird, boot(5), {}, guest_id(1), 0, false, kPeer}));
  REQUIRE(c.grants(migrate));
  CHECK(c.assignments.all().at(0).cause == Cause::migrate);
}

TEST_CASE("the_request_queue_is_bounded", "[assign_requests]") {
  Requesting c;
  for (std::size_t i = 0; i < kMaxAssignRequests; ++i) c.requests.enqueue({});
  CHECK_FALSE(c.requests.enqueue({}));
  c.requests.clear();
  CHECK(c.requests.enqueue({}));
}
