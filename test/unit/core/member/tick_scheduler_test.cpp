#include "libha/core/member/tick_scheduler.hpp"

#include <catch2/catch.hpp>

#include "test/unit/core/member/member_rig.hpp"

namespace wardom::core::sample {

TEST_CASE("a_tick_is_full_only_after_a_change_or_at_its_deadline") {
  const Timing timing;
  TickScheduler scheduler(timing);
  CHECK(scheduler.begin_tick(at(0)));
  scheduler.schedule(at(300), true, at(0));
  CHECK_FALSE(scheduler.begin_tick(at(100)));
  scheduler.mark_dirty();
  CHECK(scheduler.begin_tick(at(150)));
  CHECK_FALSE(scheduler.begin_tick(at(299)));
  CHECK(scheduler.begin_tick(at(300)));
}

TEST_CASE("a_full_tick_comes_within_four_beats_and_is_only_ever_moved_forward") {
  const Timing timing;
  TickScheduler scheduler(timing);
  scheduler.schedule(Instant::never(), true, at(0));
  CHECK(scheduler.next_full_tick() == at(400));
  scheduler.schedule_no_later_than(at(500));
  CHECK(scheduler.next_full_tick() == at(400));
  scheduler.schedule_no_later_than(at(250));
  CHECK(scheduler.next_full_tick() == at(250));
}

TEST_CASE("each_part_of_a_stall_is_counted_once") {
  const Timing timing;
  TickScheduler scheduler(timing);
  CHECK_FALSE(scheduler.stalled(at(60'000)));  // there was no tick yet
  scheduler.begin_tick(at(0));
  CHECK_FALSE(scheduler.stalled(at(2000)));
  REQUIRE(scheduler.stalled(at(5000)));
  CHECK(scheduler.record_stall(at(5000)) == milliseconds{4900});
  CHECK_FALSE(scheduler.record_stall(at(5000)));
  CHECK(scheduler.record_stall(at(5020)) == milliseconds{20});
  CHECK(scheduler.before_last_stall_ended(at(5019)));
  CHECK_FALSE(scheduler.before_last_stall_ended(at(5020)));
}

}  // namespace wardom::core::sample
