#include "libha/core/migration/estimate.hpp"

#include <catch2/catch.hpp>
#include <chrono>
#include <cstdint>

namespace wardom::core {
namespace {

// A guest of 4 GiB that uses 1000 MiB, on a link of 100 MiB/s.
struct Estimating {
  static constexpr std::uint64_t kMiB = 1U << 20U;
  MigrationSize size{4096 * kMiB, 1000 * kMiB};
  MigrationPace pace{100 * kMiB, std::chrono::milliseconds{500}};
  MigrationMode mode{MigrationMode::automatic};
  MigrationSpec spec;
  MigrationPolicy policy;

  MigrationEstimate estimate() const { return estimate_migration(size, pace, mode, spec, policy); }
  // Without the 2 s that set-up and pages of zeros take.
  double sending_s() const {
    const auto time = estimate().time;
    REQUIRE(time);
    return std::chrono::duration<double>(*time).count() - 2;
  }
};

TEST_CASE_METHOD(Estimating, "an_idle_guest_takes_one_pass_over_the_memory_that_it_uses") {
  CHECK(sending_s() == Approx(10).epsilon(0.01));
  CHECK(estimate().method == MigrationMethod::pre_copy);
  CHECK(estimate().throttle_percent == 0);
}

TEST_CASE_METHOD(Estimating, "a_rate_limit_and_copied_disks_count") {
  spec.rate_mib = 50;
  size.disk_bytes = 500 * kMiB;
  CHECK(sending_s() == Approx(30).epsilon(0.01));
  spec.rate_mib = 500;
  CHECK(estimate().bytes_per_second == 100 * kMiB);
}

TEST_CASE_METHOD(Estimating, "the_passes_of_a_busy_guest_form_a_geometric_series") {
  size.dirty_bytes_per_second = 40 * kMiB;
  CHECK(sending_s() == Approx(10 / (1 - 0.4)).epsilon(0.03));
  CHECK(estimate().passes > 3);
  CHECK(estimate().throttle_percent == 0);
  spec.allow_post_copy = true;
  CHECK(estimate().method == MigrationMethod::pre_copy);
}

TEST_CASE_METHOD(Estimating, "a_guest_that_outruns_the_link") {
  size.dirty_bytes_per_second = 200 * kMiB;
  SECTION("is slowed") {
    CHECK(estimate().throttle_percent > 50);
    CHECK(sending_s() > 60);
  }
  SECTION("does not converge if it may not be slowed") {
    policy.auto_converge = false;
    CHECK_FALSE(estimate().time);
    spec.max_pause = std::chrono::seconds{30};
    CHECK(sending_s() < 40);
  }
  SECTION("goes by post-copy where that is allowed, unless pre-copy is asked for") {
    spec.allow_post_copy = true;
    CHECK(estimate().method == MigrationMethod::post_copy);
    CHECK(sending_s() == Approx(10).epsilon(0.01));
    mode = MigrationMode::pre_copy;
    CHECK(estimate().method == MigrationMethod::pre_copy);
  }
}

TEST_CASE_METHOD(Estimating, "an_estimate_ends_for_extreme_figures") {
  size = {};
  pace = {};
  CHECK(estimate().time == Duration::zero());
  size = {kMiB << 24U, kMiB << 24U, 0, kMiB << 20U};
  pace.bytes_per_second = kMiB;
  CHECK_FALSE(estimate().time);
}

}  // namespace
}  // namespace wardom::core
