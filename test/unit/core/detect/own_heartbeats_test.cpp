#include "libha/core/detect/own_heartbeats.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/core_samples.hpp"

using namespace wardom;
using namespace wardom::core;
using namespace wardom::core::sample;

TEST_CASE("a_gap_above_half_the_feed_window_ends_a_run_of_heartbeats", "[own_heartbeats]") {
  OwnHeartbeats beats{Timing{}};
  beats.on_written(at(0));
  beats.on_written(at(10'000));
  CHECK(beats.written_for(at(20'000)) == seconds{10});
  CHECK(beats.written_for(at(20'001)) == Duration::zero());
  beats.on_written(at(20'001));
  CHECK(beats.written_since() == at(20'001));
}

TEST_CASE("only_the_excess_of_an_expected_heartbeat_is_a_stall", "[own_heartbeats]") {
  OwnHeartbeats beats{Timing{}};
  const auto limit = disk_silent_after(Timing{});
  CHECK_FALSE(beats.last_stall(at(0)));
  beats.expect(at(0));
  CHECK_FALSE(beats.stalled(at(0) + limit));
  CHECK(beats.last_stall(at(3000)) == at(3000));
  beats.on_written(at(4000));
  CHECK(beats.last_stall(at(4100)) == at(4000));
  CHECK(beats.stalled_for() == seconds{4} - limit);
}

TEST_CASE("the_ends_of_three_stalls_are_remembered", "[own_heartbeats]") {
  OwnHeartbeats beats{Timing{}};
  for (const int ms : {0, 2000, 4000}) beats.on_written(at(ms));
  CHECK_FALSE(beats.three_stalls_ended(at(1000), at(7000)));
  beats.on_written(at(6000));
  CHECK(beats.three_stalls_ended(at(1000), at(7000)));
  CHECK_FALSE(beats.three_stalls_ended(at(2000), at(7000)));
}
