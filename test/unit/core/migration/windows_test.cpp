#include "libha/core/migration/windows.hpp"

#include <catch2/catch.hpp>
#include <chrono>
#include <string>
#include <vector>

namespace wardom::core::windows_test {
namespace {

using namespace std::chrono_literals;

// In UTC. 23 March 2026 is a Monday.
WallTime march(unsigned day, std::chrono::minutes time) {
  const std::chrono::sys_days date{2026y / std::chrono::March / day};
  return {whole_ms(date.time_since_epoch() + time)};
}

Duration wait_for(const std::vector<std::string>& texts, WallTime now, LocalClock clock = {}) {
  std::vector<TimeWindow> windows;
  windows.reserve(texts.size());
  for (const auto& text : texts) windows.push_back(parse_time_window(text).value());
  return time_until_open(windows, clock, now);
}

}  // namespace

TEST_CASE("a_window_over_midnight_belongs_to_the_day_on_which_it_opens", "[windows]") {
  const std::vector<std::string> nights{"Mon-Fri 22:00-06:00"};
  CHECK(wait_for(nights, march(23, 3h)) == 19h);
  CHECK(wait_for(nights, march(23, 22h)) == 0h);
  CHECK(wait_for(nights, march(28, 5h + 59min)) == 0h);
  CHECK(wait_for(nights, march(28, 6h)) == 64h);
  CHECK(wait_for({"Sun 23:00-01:00"}, march(23, 30min)) == 0h);
}

TEST_CASE("a_window_has_days_or_times_or_both", "[windows]") {
  CHECK(wait_for({}, march(23, 0h)) == 0h);
  CHECK(wait_for({"sat,Sun"}, march(27, 23h)) == 1h);
  CHECK(wait_for({"Fri-Mon"}, march(23, 23h)) == 0h);
  CHECK(wait_for({"Fri-Mon"}, march(24, 0h)) == 72h);
  CHECK(wait_for({"Sat", "12:00-24:00"}, march(24, 0h)) == 12h);
}

TEST_CASE("windows_follow_local_time_through_daylight_saving", "[windows]") {
  const LocalClock berlin{1h, LocalClock::Change{march(29, 1h), 2h}};
  CHECK(wait_for({"04:00-05:00"}, march(28, 0h), berlin) == 3h);
  CHECK(wait_for({"04:00-05:00"}, march(29, 0h), berlin) == 2h);
  CHECK(wait_for({"04:00-05:00"}, march(29, 2h), berlin) == 0h);
  CHECK(wait_for({"02:00-03:00"}, march(29, 0h), berlin) == 24h);  // that hour is skipped
  CHECK(wait_for({"02:30-04:00"}, march(29, 0h), berlin) == 1h);
}

TEST_CASE("a_malformed_window_is_refused_with_an_example", "[windows]") {
  const std::string text = GENERATE("", "Monday", "Mon,", "Mon ", "Mon 22:00", "22:00-25:00",
                                    "24:00-01:00", "10:60-11:00", "1:00-2:00", "22:00-06:00 Mon");
  const auto window = parse_time_window(text);
  REQUIRE_FALSE(window);
  CHECK_THAT(window.error().message, Catch::Contains("Mon-Fri 22:00-06:00"));
}

}  // namespace wardom::core::windows_test
