#include <catch2/catch.hpp>

#include "libha/runtime/pace.hpp"

using namespace wardom;
using runtime::Pace;
using std::chrono::milliseconds;

TEST_CASE("a_volume_is_as_slow_as_half_of_its_writes") {
  Pace pace;
  for (std::size_t i = 1; i < Pace::kWrites; ++i) pace.on_volume_write(milliseconds{4});
  CHECK_FALSE(pace.volume_write());
  pace.on_volume_write(milliseconds{9000});
  CHECK(pace.volume_write() == milliseconds{4});
  for (std::size_t i = 0; i < Pace::kWrites / 2; ++i) pace.on_volume_write(milliseconds{700});
  CHECK(pace.volume_write() == milliseconds{700});
}

TEST_CASE("the_longest_gap_of_a_link_is_told_for_a_minute_or_two") {
  Pace pace;
  const HostId host{2};
  Instant now{std::chrono::hours{1}};
  const auto beats = [&](int number) {
    for (int i = 0; i < number; ++i) pace.on_beat(host, Link::mgmt, now = now + milliseconds{100});
  };
  beats(1);
  CHECK_FALSE(pace.longest_gap(host, Link::mgmt, now));
  beats(10);
  CHECK(pace.longest_gap(host, Link::mgmt, now) == milliseconds{100});
  CHECK_FALSE(pace.longest_gap(host, Link::storage, now));
  now = now + milliseconds{250};
  beats(600);
  CHECK(pace.longest_gap(host, Link::mgmt, now) == milliseconds{350});
  beats(1300);
  CHECK(pace.longest_gap(host, Link::mgmt, now) == milliseconds{100});
}

TEST_CASE("a_host_that_was_away_has_no_slow_link") {
  Pace pace;
  const HostId host{2};
  pace.on_beat(host, Link::mgmt, Instant{});
  pace.on_beat(host, Link::mgmt, Instant{milliseconds{100}});
  const Instant back{std::chrono::hours{1}};
  CHECK_FALSE(pace.longest_gap(host, Link::mgmt, back));
  pace.on_beat(host, Link::mgmt, back);
  CHECK_FALSE(pace.longest_gap(host, Link::mgmt, back));
}
