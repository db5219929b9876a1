#include "libha/core/balance/demand.hpp"

#include <catch2/catch.hpp>
#include <chrono>
#include <limits>
#include <random>

namespace wardom::core {
namespace {

using namespace std::chrono_literals;

// A guest of 4 vCPUs, with an interval of a minute.
struct Readings {
  DemandEstimator estimator{1min};
  Instant now;
  GuestLoad load{.guest = {}, .vcpus = 4};

  void feed(double cpus, Duration length, Duration pace = 10s) {
    load.cpus = cpus;
    for (const auto end = now + length; now < end;) {
      now = now + pace;
      estimator.observe(load, now);
    }
  }
  Demand demand() const {
    const auto expected = estimator.demand();
    REQUIRE(expected);
    return *expected;
  }
};

TEST_CASE_METHOD(Readings, "there_is_no_demand_until_the_readings_span_an_interval") {
  estimator.observe(load, now - 1h);  // without processor time
  load.memory_mib = 700;
  load.disk_bytes_per_second = 2048;
  load.network_bytes_per_second = 4096;
  feed(1.5, 60s);
  CHECK_FALSE(estimator.demand());
  feed(1.5, 10s);
  CHECK(demand() == Demand{1500, 0, 0, 700, 2, 4});
}

TEST_CASE_METHOD(Readings, "demand_is_use_and_steal_but_no_more_than_the_vcpus") {
  load.steal = 1;
  feed(2, 5min);
  CHECK(demand().cpu == 3000);
  CHECK(demand().steal == 1000);
  feed(3.5, 1h);
  CHECK(demand().cpu == 4000);
}

TEST_CASE_METHOD(Readings, "demand_follows_a_step_alike_at_any_pace_of_readings") {
  const auto pace = GENERATE(as<Duration>{}, 500ms, 10s, 2min);
  feed(0, 1h, pace);
  feed(1, 2min, pace);
  CHECK(demand().cpu == 632);
}

TEST_CASE_METHOD(Readings, "a_guest_that_was_busy_keeps_a_spread_that_fades_within_days") {
  feed(3, 1h);
  feed(0, 1h);
  CHECK(demand().cpu == 0);
  CHECK(demand().cpu_spread == Approx(544).margin(10));
  feed(0, 96h, 5min);
  CHECK(demand().cpu_spread < 20);
}

TEST_CASE_METHOD(Readings, "a_noisy_load_is_not_chased_but_a_new_level_of_it_is_followed") {
  std::mt19937 random(1);
  const auto feed_noise = [&](double mean, Duration length) {
    for (const auto end = now + length; now < end;) feed(mean + (random() % 2 ? 0.5 : -0.5), 5min);
  };
  feed_noise(1, 12h);
  for (const double outlier : {0.5, 1.5}) {
    feed(outlier, 5min);
    CHECK(demand().cpu == Approx(1000).margin(200));
    CHECK(demand().cpu_spread == Approx(500).margin(100));
  }
  feed_noise(3, 30min);
  CHECK(demand().cpu > 2400);
}

TEST_CASE_METHOD(Readings, "a_seed_counts_at_once_but_without_the_steal_of_the_last_host") {
  estimator.seed({2000, 300, 500, 700, 2, 4});
  CHECK(demand() == Demand{2000, 300, 0, 700, 2, 4});
  feed(0, 10s);
  CHECK(demand().cpu > 1800);
}

TEST_CASE_METHOD(Readings, "absurd_readings_leave_no_lasting_trace") {
  feed(std::numeric_limits<double>::quiet_NaN(), 1min);
  feed(-5, 1min);
  feed(std::numeric_limits<double>::infinity(), 1min);
  estimator.observe(load, now - 1h);
  feed(1, 1h);
  CHECK(demand().cpu == 1000);
}

}  // namespace
}  // namespace wardom::core
