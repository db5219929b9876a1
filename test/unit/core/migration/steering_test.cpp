#include "libha/core/migration/steering.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

using namespace wardom;
using namespace wardom::core;
using namespace std::chrono_literals;

namespace {

// Sizes in MiB, rates in MiB/s.
struct Workload {
  double memory{512};
  double working_set{256};
  double dirty_rate{0};
  double link_rate{32};
  std::uint64_t rate_limit{0};
  bool ignores_throttle{false};  // as a device does that writes to memory
};

struct SteeredRun {
  bool arrived{false};
  std::string why;
  Duration took{};
  Duration pause{};
  Duration throttled{};
  double lost_pace{0};
  std::vector<MigrationProgress> readings;
};

std::uint64_t bytes_of(double mib) { return static_cast<std::uint64_t>(mib * 1024 * 1024); }

// Scripts the statistics of a job by QEMU's rules: a pass ends when its rest fits the downtime, the
// job when that and what was dirtied meanwhile do, and the throttle takes a step after every second
// pass of a second or more in which over half as much was dirtied as sent.
class ScriptedJob {
 public:
  ScriptedJob(const Workload& load, const MigrationPolicy& policy, const MigrationSpec& spec)
      : load_(load),
        limits_(steering_limits(spec, policy)),
        steering_(limits_),
        rate_(load.rate_limit > 0 ? std::min(load.link_rate, static_cast<double>(load.rate_limit))
                                  : load.link_rate),
        steps_(throttle_steps(bytes_of(load.memory), static_cast<std::uint64_t>(rate_),
                              policy.max_throttle_time)),
        remaining_(load.memory) {}

  SteeredRun run() {
    while (!run_.arrived && run_.why.empty() && run_.took < 1h) {
      send();
      if (!run_.arrived && run_.took % 250ms == 0ms) read();
    }
    run_.lost_pace /= std::chrono::duration<double>(run_.took).count();
    return run_;
  }

 private:
  void send() {
    const double tick = 0.05;
    run_.took += 50ms;
    if (throttle_ > 0) run_.throttled += 50ms;
    run_.lost_pace += tick * throttle_ / 100;
    const double pace = load_.ignores_throttle ? 1 : 1 - throttle_ / 100.0;
    dirty_ = std::min(dirty_ + load_.dirty_rate * pace * tick, load_.working_set);
    const double part = std::min(remaining_, rate_ * tick);
    sent_ += part;
    period_sent_ += part;
    remaining_ -= part;
    const double fits = rate_ * std::chrono::duration<double>(steering_.downtime()).count();
    if (remaining_ >= fits) return;
    end_pass();
    run_.arrived = remaining_ < fits;
    run_.pause = std::chrono::duration_cast<Duration>(std::chrono::duration<double>(remaining_) /
                                                      load_.link_rate);
  }

  void end_pass() {
    ++passes_;
    remaining_ = std::min(remaining_ + dirty_, load_.working_set);
    period_dirty_ += dirty_;
    dirty_ = 0;
    if (run_.took - period_began_ <= 1s) return;
    if (limits_.may_throttle && period_dirty_ > period_sent_ / 2 && ++busy_periods_ % 2 == 0)
      throttle_ = throttle_ == 0 ? steps_.initial_percent
                                 : std::min(throttle_ + steps_.increment_percent, 99);
    period_began_ = run_.took;
    period_dirty_ = period_sent_ = 0;
  }

  void read() {
    MigrationProgress reading;
    reading.elapsed = run_.took;
    reading.total_bytes = bytes_of(load_.memory);
    reading.sent_bytes = bytes_of(sent_);
    reading.remaining_bytes = bytes_of(remaining_);
    reading.bytes_per_second = bytes_of(rate_);
    reading.passes = passes_;
    reading.throttle_percent = static_cast<unsigned>(throttle_);
    run_.why = steering_.steer(reading, load_.rate_limit).why;
    run_.readings.push_back(reading);
  }

  Workload load_;
  SteeringLimits limits_;
  Steering steering_;
  double rate_;
  ThrottleSteps steps_;
  double remaining_;
  double dirty_{0};
  double sent_{0};
  std::uint32_t passes_{1};
  int throttle_{0};
  int busy_periods_{0};
  Duration period_began_{};
  double period_dirty_{0};
  double period_sent_{0};
  SteeredRun run_;
};

SteeredRun steered(const Workload& load, const MigrationPolicy& policy = {},
                   const MigrationSpec& spec = {}) {
  return ScriptedJob(load, policy, spec).run();
}

bool ever_stalled(const SteeredRun& run) {
  return std::ranges::any_of(run.readings, [](const auto& one) { return one.stalled; });
}

}  // namespace

TEST_CASE("an_idle_guest_hardly_pauses_whatever_its_budget", "[steering]") {
  const auto run = steered({.dirty_rate = 0.5}, {}, {.max_pause = 60s});
  CHECK(run.arrived);
  CHECK(run.pause <= 100ms);
  CHECK(run.throttled == 0s);
  CHECK(run.took < 17s);
}

TEST_CASE("a_busy_guest_that_converges_keeps_its_pace", "[steering]") {
  const double share = GENERATE(0.3, 0.5, 0.6, 0.7, 0.8);
  const auto run =
      steered({.dirty_rate = 32 * share}, {}, {.allow_post_copy = GENERATE(false, true)});
  INFO(share << ": " << run.why);
  CHECK(run.arrived);
  CHECK(run.lost_pace <= 0.15);
  CHECK(run.pause <= 300ms);
  CHECK_FALSE(ever_stalled(run));
}

TEST_CASE("the_pause_is_raised_as_far_as_a_hot_working_set_needs", "[steering]") {
  const auto run = steered({.working_set = 16, .dirty_rate = 500}, {}, {.max_pause = 10s});
  CHECK(run.arrived);
  CHECK(run.pause <= 500ms);
  CHECK(run.lost_pace < 0.02);
}

TEST_CASE("the_budget_covers_the_hand_over", "[steering]") {
  const Duration budget = GENERATE(100ms, 150ms, 300ms, 1000ms);
  const double working_set = GENERATE(0.1, 2, 8, 20, 30);
  const auto run =
      steered({.working_set = working_set, .dirty_rate = 500}, {}, {.max_pause = budget});
  INFO(working_set << " MiB: " << run.why);
  CHECK(run.arrived);
  CHECK(run.pause + std::min<Duration>(100ms, budget / 2) <= budget);
}

TEST_CASE("an_overloaded_guest_arrives_by_being_slowed", "[steering]") {
  const auto load = GENERATE(
      Workload{.dirty_rate = 64}, Workload{.dirty_rate = 1000},
      Workload{.memory = 8192, .working_set = 6000, .dirty_rate = 400, .link_rate = 110},
      Workload{.memory = 65536, .working_set = 40000, .dirty_rate = 3000, .link_rate = 1000});
  const auto run = steered(load);
  INFO(load.memory << " MiB: " << run.why);
  CHECK(run.arrived);
  CHECK(run.throttled > 0s);
  CHECK(run.pause <= 400ms);
}

TEST_CASE("slowing_is_bounded_and_ends_with_a_remedy", "[steering]") {
  const auto run =
      steered({.dirty_rate = 100, .ignores_throttle = true}, {.max_throttle_time = 60s});
  CHECK_FALSE(run.arrived);
  CHECK(run.throttled <= 60500ms);
  CHECK_THAT(run.why, Catch::Contains("slowed for 1m") && Catch::Contains("at 32 MiB/s") &&
                          Catch::Contains("--max-pause") && Catch::Contains("max_throttle_time"));
  CHECK(run.readings.back().stalled);
  CHECK_FALSE(run.readings.back().time_left.has_value());
}

TEST_CASE("a_short_throttle_time_is_used_before_the_job_is_given_up", "[steering]") {
  const auto run = steered({.working_set = 16, .dirty_rate = 100, .ignores_throttle = true},
                           {.max_pause = 100ms, .max_throttle_time = 1s});
  CHECK_THAT(run.why, Catch::Contains("slowed for 1s"));
}

TEST_CASE("without_auto_converge_an_overloaded_guest_is_given_up", "[steering]") {
  const auto run = steered({.dirty_rate = 100}, {.auto_converge = false});
  CHECK(run.took > 5min);
  CHECK(run.took < 6min);
  CHECK_THAT(run.why, Catch::Contains("auto_converge = true"));
}

TEST_CASE("where_post_copy_may_follow_pre_copy_ends_early", "[steering]") {
  const auto run = steered({.dirty_rate = 100}, {}, {.allow_post_copy = true});
  CHECK_THAT(run.why, Catch::Contains("does not converge"));
  CHECK(run.readings.back().passes == 3);
}

TEST_CASE("only_a_link_that_is_known_to_be_faster_than_the_limit_allows_more", "[steering]") {
  Workload load{.working_set = 100, .dirty_rate = 100, .link_rate = 1000, .rate_limit = 32};
  MigrationPolicy policy{.auto_converge = false};
  CHECK_FALSE(steered(load, policy).arrived);
  policy.link_rate_mib = 1000;
  const auto run = steered(load, policy);
  CHECK(run.arrived);
  CHECK(run.pause <= 100ms);
  load.link_rate = 16;  // whatever wardom.toml says
  CHECK_FALSE(steered(load, policy).arrived);
}

TEST_CASE("the_time_left_is_near_the_truth_from_the_second_pass", "[steering]") {
  const auto run = steered({.dirty_rate = 12});
  const auto second = std::ranges::find(run.readings, 2U, &MigrationProgress::passes);
  REQUIRE(second != run.readings.end());
  REQUIRE(second->time_left.has_value());
  CHECK(whole_ms(*second->time_left) == Approx(whole_ms(run.took - second->elapsed)).epsilon(0.1));
}

TEST_CASE("a_job_that_sends_nothing_is_stalled_until_it_sends", "[steering]") {
  Steering steering(steering_limits({}, {}));
  const auto stalled_at = [&](Duration elapsed, std::uint64_t sent) {
    MigrationProgress reading;
    reading.elapsed = elapsed;
    reading.sent_bytes = sent;
    CHECK(steering.steer(reading, 0).kind == SteeringOrder::Kind::go_on);
    return reading.stalled;
  };
  SECTION("while the target is prepared") {
    CHECK_FALSE(stalled_at(10s, 0));
    CHECK(stalled_at(30s, 0));
  }
  SECTION("later") {
    CHECK_FALSE(stalled_at(1s, 100));
    CHECK_FALSE(stalled_at(5s, 100));
    CHECK(stalled_at(6s, 100));
    CHECK_FALSE(stalled_at(7s, 200));
  }
}
