#include "libha/core/guests/post_copy_arrival.hpp"

#include <catch2/catch.hpp>
#include <chrono>

namespace wardom::core {
namespace {

using ArrivalKind = PostCopyArrival::Finding::Kind;

GuestSeen arriving_guest(bool in_post_copy) {
  GuestSeen seen;
  seen.running = Running::yes;
  seen.in_post_copy = in_post_copy;
  return seen;
}

}  // namespace

TEST_CASE("post_copy_arrival_is_whole_after_the_yield_and_the_jobs_end", "[post_copy]") {
  PostCopyArrival arrival;
  const auto partial = arriving_guest(true);
  const auto whole = arriving_guest(false);
  CHECK(arrival.judge(nullptr, false, false, {}).kind == ArrivalKind::waits);
  CHECK(arrival.judge(&whole, true, false, {}).kind == ArrivalKind::waits);
  CHECK(arrival.judge(&partial, true, true, {}).kind == ArrivalKind::waits);
  CHECK(arrival.judge(&whole, false, true, {}).kind == ArrivalKind::waits);
  CHECK(arrival.judge(&whole, true, true, {}).kind == ArrivalKind::whole);
}

TEST_CASE("post_copy_arrival_has_switched_unless_it_is_plainly_paused", "[post_copy]") {
  auto seen = arriving_guest(GENERATE(false, true));
  seen.running = GENERATE(Running::yes, Running::io_error, Running::crashed);
  CHECK(PostCopyArrival::has_switched(&seen));
  seen.running = Running::paused;
  CHECK(PostCopyArrival::has_switched(&seen) == seen.in_post_copy);
  CHECK_FALSE(PostCopyArrival::has_switched(nullptr));
}

TEST_CASE("post_copy_arrival_is_lost_with_its_qemu", "[post_copy]") {
  PostCopyArrival arrival;
  auto seen = arriving_guest(true);
  CHECK(arrival.judge(&seen, true, false, {}).kind == ArrivalKind::waits);
  seen.running = Running::no;
  CHECK(arrival.judge(&seen, true, false, {}).kind == ArrivalKind::lost);
}

TEST_CASE("post_copy_arrival_is_lost_if_it_lacks_memory_long_after_the_yield", "[post_copy]") {
  PostCopyArrival arrival;
  const auto partial = arriving_guest(true);
  CHECK(arrival.judge(&partial, true, true, {}).kind == ArrivalKind::waits);
  const auto first = arrival.next_deadline();
  arrival.suspend();
  CHECK(arrival.judge(&partial, true, true, first).kind == ArrivalKind::waits);
  CHECK(arrival.judge(&partial, true, true, arrival.next_deadline()).kind == ArrivalKind::lost);
}

}  // namespace wardom::core
