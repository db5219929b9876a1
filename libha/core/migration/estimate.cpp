#include "libha/core/migration/estimate.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "libha/core/migration/steering.hpp"

namespace wardom::core {
namespace {

constexpr double kZeroScanBytesPerSecond = 2048.0 * 1024 * 1024;
constexpr unsigned kMostEstimatedPasses = 100'000;
constexpr int kFullThrottle = 99;

Duration of_seconds(double seconds) {
  return std::chrono::round<std::chrono::milliseconds>(std::chrono::duration<double>(seconds));
}

double in_seconds(Duration time) { return std::chrono::duration<double>(time).count(); }

// A pre-copy job as QEMU runs it, pass by pass, under the real steering.
class PreCopyModel {
 public:
  PreCopyModel(const MigrationSize& size, double rate, const MigrationSpec& spec,
               const MigrationPolicy& policy)
      : used_(static_cast<double>(size.used_bytes)),
        dirty_(static_cast<double>(size.dirty_bytes_per_second.value_or(0))),
        rate_(rate),
        limit_mib_(spec.rate_mib),
        may_throttle_(policy.auto_converge),
        steps_(throttle_steps(size.memory_bytes, spec.rate_mib, policy.max_throttle_time)),
        steering_(steering_limits(spec, policy)) {}

  // False: the steering gives up.
  bool run() {
    double left = used_;
    while (passes_ < kMostEstimatedPasses) {
      ++passes_;
      // QEMU looks for changed pages once the rest of a pass fits the downtime.
      const double sent = std::max(left - fits(), std::min(left, rate_ / 10));
      const double changed = std::min(used_, dirty_ * (100 - throttle_) / 100 * sent / rate_);
      sent_ += sent;
      left = std::min(used_, left - sent + changed);
      if (left > fits()) {
        throttle(sent, changed);
        if (!steer(left)) return false;
      }
      if (left > fits()) continue;
      sent_ += left;
      ++passes_;
      return true;
    }
    return false;
  }

  double seconds() const { return sent_ / rate_; }
  unsigned passes() const { return passes_; }
  unsigned throttle_percent() const { return static_cast<unsigned>(throttle_); }

 private:
  double fits() const { return in_seconds(steering_.downtime()) * rate_; }

  // At most once a second, QEMU holds what has changed against what it has sent.
  void throttle(double sent, double changed) {
    period_sent_ += sent;
    period_changed_ += changed;
    if (!may_throttle_ || period_sent_ < rate_) return;
    if (period_changed_ > period_sent_ / 2 && ++busy_periods_ % 2 == 0)
      throttle_ = throttle_ == 0 ? steps_.initial_percent
                                 : std::min(kFullThrottle, throttle_ + steps_.increment_percent);
    period_sent_ = period_changed_ = 0;
  }

  bool steer(double left) {
    reading_.elapsed = of_seconds(seconds());
    reading_.sent_bytes = static_cast<std::uint64_t>(sent_);
    reading_.bytes_per_second = static_cast<std::uint64_t>(rate_);
    reading_.remaining_bytes = 0;
    reading_.passes = passes_;
    steering_.steer(reading_, limit_mib_);
    reading_.remaining_bytes = static_cast<std::uint64_t>(left);
    reading_.passes = passes_ + 1;
    reading_.throttle_percent = throttle_percent();
    return steering_.steer(reading_, limit_mib_).kind != SteeringOrder::Kind::give_up;
  }

  const double used_;
  const double dirty_;
  const double rate_;
  const std::uint64_t limit_mib_;
  const bool may_throttle_;
  const ThrottleSteps steps_;
  Steering steering_;
  MigrationProgress reading_;
  double sent_{0};
  unsigned passes_{0};
  int throttle_{0};
  double period_sent_{0};
  double period_changed_{0};
  unsigned busy_periods_{0};
};

}  // namespace

Duration zero_scan_time(std::uint64_t bytes) {
  return of_seconds(static_cast<double>(bytes) / kZeroScanBytesPerSecond);
}

MigrationEstimate estimate_migration(const MigrationSize& size, const MigrationPace& pace,
                                     MigrationMode mode, const MigrationSpec& spec,
                                     const MigrationPolicy& policy) {
  MigrationEstimate estimate;
  estimate.bytes_per_second = std::max<std::uint64_t>(pace.bytes_per_second, 1);
  if (spec.rate_mib > 0)
    estimate.bytes_per_second = std::min(estimate.bytes_per_second, spec.rate_mib << 20U);
  const auto rate = static_cast<double>(estimate.bytes_per_second);
  const Duration fixed =
      pace.overhead + of_seconds(static_cast<double>(size.disk_bytes) / rate) +
      zero_scan_time(size.memory_bytes - std::min(size.memory_bytes, size.used_bytes));
  if (mode != MigrationMode::post_copy) {
    auto pre_copy = spec;
    pre_copy.allow_post_copy = mode == MigrationMode::automatic && spec.allow_post_copy == true;
    PreCopyModel model(size, rate, pre_copy, policy);
    const bool converges = model.run();
    if (converges || pre_copy.allow_post_copy == false) {
      estimate.passes = model.passes();
      estimate.throttle_percent = model.throttle_percent();
      if (converges) estimate.time = fixed + of_seconds(model.seconds());
      return estimate;
    }
  }
  estimate.method = MigrationMethod::post_copy;
  estimate.passes = 1;
  estimate.time = fixed + of_seconds(static_cast<double>(size.used_bytes) / rate);
  return estimate;
}

}  // namespace wardom::core
