#include <catch2/catch.hpp>
#include <chrono>
#include <cstdint>
#include <map>

#include "libha/runtime/peer_clocks.hpp"

namespace wardom::runtime {
namespace {

constexpr std::int64_t kHourMs = 3'600'000;

// As host 2 sees them.
struct Clocks {
  PeerClocks clocks{HostId{2}};
  std::int64_t up_ms{0};
  std::map<int, std::int64_t> errors{{1, 0}, {2, 0}, {3, 0}};

  WallTime wall(int host) const { return {1'700'000'000'000 + up_ms + errors.at(host)}; }
  Instant now() const { return {std::chrono::milliseconds{up_ms}}; }
  void hear(int host, std::int64_t delay_ms = 1) {
    clocks.on_beat(HostId{static_cast<std::uint16_t>(host)}, {wall(host).ms - delay_ms}, now());
  }
  void run(int seconds, std::initializer_list<int> heard = {1, 3}) {
    for (int beat = 0; beat < 10 * seconds; ++beat) {
      up_ms += 100;
      for (const int host : heard) hear(host);
    }
  }
  std::int64_t lead_s(std::uint16_t host) const {
    return std::chrono::round<std::chrono::seconds>(clocks.lead(HostId{host}, {now(), wall(2)}))
        .count();
  }
};

}  // namespace

TEST_CASE_METHOD(Clocks, "the_clock_that_differs_from_most_is_wrong") {
  const auto wrong = GENERATE(1, 2, 3);
  const auto error = kHourMs * GENERATE(1, -1);
  run(10);
  errors[wrong] = error;
  run(7);
  for (std::uint16_t host = 1; host <= 3; ++host)
    CHECK(lead_s(host) == (host == wrong ? error / 1000 : 0));
}

TEST_CASE_METHOD(Clocks, "a_dead_hosts_clock_still_counts") {
  errors[1] = kHourMs;
  run(10);
  run(600, {1});
  CHECK(lead_s(1) == 3600);
  CHECK(lead_s(2) == 0);
}

TEST_CASE_METHOD(Clocks, "beats_that_waited_in_a_stall_show_no_error") {
  run(10);
  up_ms += 30'000;
  hear(1, 29'000);
  hear(3, 29'000);
  CHECK(lead_s(2) == 0);
}

TEST_CASE_METHOD(Clocks, "beats_without_a_time_show_nothing") {
  for (const auto sent : {std::int64_t{0}, INT64_MIN, INT64_MAX})
    clocks.on_beat(HostId{1}, {sent}, now());
  CHECK(lead_s(1) == 0);
  CHECK(lead_s(2) == 0);
}

}  // namespace wardom::runtime
