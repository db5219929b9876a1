#include "libha/features/migration/preflight/migration_conditions.hpp"

#include <catch2/catch.hpp>
#include <chrono>
#include <cstdlib>

namespace wardom::daemon {

TEST_CASE("the_local_clock_knows_the_next_change_of_daylight_saving") {
  using namespace std::chrono_literals;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread runs
  REQUIRE(::setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1) == 0);
  const auto change = std::chrono::sys_days{2026y / 3 / 29}.time_since_epoch() + 1h;
  CHECK(read_local_clock({whole_ms(change - 100h)}) ==
        core::LocalClock{1h, core::LocalClock::Change{{whole_ms(change)}, 2h}});
  CHECK(read_local_clock({whole_ms(change)}) == core::LocalClock{2h});
}

TEST_CASE("an_interface_without_a_speed_sets_no_limit") {
  CHECK(interface_rate_mib("127.0.0.1") == 0);
  CHECK(interface_rate_mib("no address") == 0);
}

}  // namespace wardom::daemon
