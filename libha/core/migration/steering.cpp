#include "libha/core/migration/steering.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "libha/core/base/timing.hpp"

namespace wardom::core {
namespace {

using Seconds = std::chrono::duration<double>;

constexpr double kSteeringMib = 1024.0 * 1024.0;

constexpr Duration kFirstDowntime = std::chrono::milliseconds{100};
constexpr Duration kHandOverAllowance = std::chrono::milliseconds{100};
// QEMU's limit covers memory only, at the rate of its last 100 ms: not devices, nor socket buffers.
constexpr int kMemoryPercentOfPause = 80;
constexpr Duration kLongestQemuDowntime = std::chrono::seconds{2000};
constexpr double kDowntimeMargin = 1.25;

constexpr double kClearShrink = 0.9;
constexpr unsigned kFutilePasses = 2;
// A pass of this length is measured well enough for one to tell.
constexpr Duration kTellingPass = std::chrono::seconds{2};
// A job that sends this share of its rate limit is held back by the limit, not by the link.
constexpr double kAtRateLimit = 0.8;
// After both, QEMU is not going to slow the guest.
constexpr unsigned kPassesUntilThrottle = 4;
constexpr Duration kTimeUntilThrottle = std::chrono::seconds{30};

constexpr Duration kStalledWithoutBytes = std::chrono::seconds{5};
constexpr Duration kStalledUnprepared = std::chrono::seconds{30};
constexpr Duration kStalledWithoutGain = std::chrono::seconds{10};

constexpr std::uint64_t kAssumedRateMib = 110;  // 1 Gbit/s
constexpr int kGentleThrottle = 10;
// At 99 % QEMU stops the processors for a second at a time, at 94 % for a sixth of one.
constexpr int kTopThrottle = 94;
constexpr int kMostThrottleIncrements = 3;

Duration in_whole_ms(Seconds time) {
  return std::chrono::round<std::chrono::milliseconds>(
      std::min<Seconds>(time, std::chrono::hours{24 * 365}));
}

Duration downtime_within(Duration max_pause) {
  const Duration left = max_pause - std::min(kHandOverAllowance, max_pause / 2);
  return std::max<Duration>(in_whole_ms(left * kMemoryPercentOfPause / 100),
                            std::chrono::milliseconds{1});
}

std::string mib_text(double bytes) {
  return std::to_string(std::max(std::llround(bytes / kSteeringMib), 1LL)) + " MiB";
}

}  // namespace

SteeringLimits steering_limits(const MigrationSpec& spec, const MigrationPolicy& policy) {
  // The speed that the kernel reports is the interface's, and says nothing of the path behind it.
  const auto share = policy.link_rate_mib * (100 - policy.reserve_percent) / 100 /
                     std::max({policy.max, policy.max_incoming, 1U});
  return {.max_pause = spec.max_pause.value_or(policy.max_pause),
          .may_throttle = policy.auto_converge,
          .max_throttle_time = policy.max_throttle_time,
          .post_copy_follows = spec.allow_post_copy.value_or(false),
          .last_phase_mib = share};
}

ThrottleSteps throttle_steps(std::uint64_t memory_bytes, std::uint64_t rate_mib,
                             Duration max_throttle_time) {
  const double rate = static_cast<double>(rate_mib > 0 ? rate_mib : kAssumedRateMib) * kSteeringMib;
  const double step_seconds = 2 * std::max(static_cast<double>(memory_bytes) / rate, 1.0);
  // The time of one step is kept for the passes that end the job.
  const double room = Seconds(max_throttle_time).count() / step_seconds - 1;
  if (room < 1) return {kTopThrottle, 99 - kTopThrottle};
  const int increments = static_cast<int>(std::min<double>(room, kMostThrottleIncrements));
  return {kGentleThrottle, (kTopThrottle - kGentleThrottle) / increments};
}

Steering::Steering(const SteeringLimits& limits)
    : limits_(limits), downtime_(std::min(kFirstDowntime, downtime_within(limits.max_pause))) {}

SteeringOrder Steering::steer(MigrationProgress& reading, std::uint64_t rate_mib) {
  note_reading(reading);
  const bool new_pass = reading.passes > std::max(previous_.passes, 1U);
  if (new_pass) note_pass(reading);
  auto order = decide(reading, new_pass, rate_mib);
  // Nothing is sent before the target has started its QEMU.
  const Duration quiet = reading.sent_bytes == 0 ? kStalledUnprepared : kStalledWithoutBytes;
  reading.stalled =
      reading.elapsed - moved_at_ >= quiet ||
      (futile_passes_ >= kFutilePasses && reading.elapsed - least_at_ >= kStalledWithoutGain);
  reading.time_left = reading.stalled ? std::nullopt : time_left(reading);
  reading.action = action_;
  previous_ = reading;
  return order;
}

void Steering::note_reading(const MigrationProgress& reading) {
  if (reading.sent_bytes != previous_.sent_bytes) moved_at_ = reading.elapsed;
  const auto rate = static_cast<double>(reading.bytes_per_second);
  bytes_per_second_ = bytes_per_second_ == 0 ? rate : (3 * bytes_per_second_ + rate) / 4;
  if (reading.throttle_percent <= previous_.throttle_percent) return;
  if (!throttled_at_) throttled_at_ = reading.elapsed;
  action_ = "slowed the guest by " + std::to_string(reading.throttle_percent) + " %";
}

void Steering::note_pass(const MigrationProgress& reading) {
  auto bytes = static_cast<double>(reading.remaining_bytes);
  if (reading.passes == previous_.passes + 1) {
    // The pass began between two readings, once the rest of the one before fitted the downtime.
    const double sent =
        static_cast<double>(reading.sent_bytes) - static_cast<double>(previous_.sent_bytes);
    const double rest = static_cast<double>(previous_.remaining_bytes) -
                        Seconds(downtime_).count() * bytes_per_second_;
    bytes += std::max(sent - std::max(rest, 0.0), 0.0);
  }
  bytes = std::max(bytes, 1.0);
  const double before =
      pass_bytes_ > 0 ? pass_bytes_ : std::max(static_cast<double>(reading.sent_bytes), 1.0);
  shrink_ = bytes / before;
  pass_bytes_ = bytes;
  if (least_bytes_ > 0 && bytes > least_bytes_ * kClearShrink) {
    ++futile_passes_;
    return;
  }
  least_bytes_ = bytes;
  least_at_ = reading.elapsed;
  futile_passes_ = 0;
}

SteeringOrder Steering::decide(const MigrationProgress& reading, bool new_pass,
                               std::uint64_t rate_mib) {
  // libvirt may refuse an abort.
  if (!given_up_.empty()) return {.kind = SteeringOrder::Kind::give_up, .why = given_up_};
  if (throttled_at_ && reading.elapsed - *throttled_at_ >= limits_.max_throttle_time)
    return give_up("it was slowed for " + wardom::to_text(limits_.max_throttle_time) +
                       ", by up to " + std::to_string(reading.throttle_percent) + " %",
                   "raise `max_throttle_time`");
  // The limit may have been raised for a rate limit that has changed since.
  const Duration most = max_downtime(rate_mib);
  if (downtime_ > std::max(2 * most, downtime_within(limits_.max_pause))) {
    downtime_ = most;
    return {.kind = SteeringOrder::Kind::set_downtime, .downtime = downtime_};
  }
  const Duration needed = time_to_send(pass_bytes_);
  if (!new_pass || futile_passes_ < (needed >= kTellingPass ? 1 : kFutilePasses)) return {};

  // A longer limit that does not end the job only makes its pause longer in the end.
  if (needed <= most && downtime_ < most)
    return raise_downtime(
        std::min(most, std::max(2 * downtime_, in_whole_ms(Seconds(needed) * kDowntimeMargin))));
  if (limits_.post_copy_follows)
    return give_up("pass " + std::to_string(reading.passes) + " is no shorter than the one before",
                   "");
  const Duration futile_for = reading.elapsed - least_at_;
  const bool may_be_slowed = limits_.may_throttle && (futile_passes_ < kPassesUntilThrottle ||
                                                      futile_for < kTimeUntilThrottle);
  if (!throttled_at_ && !may_be_slowed && futile_for >= limits_.max_throttle_time)
    return give_up(
        "it has come no nearer to its end for " + wardom::to_text(limits_.max_throttle_time),
        limits_.may_throttle ? "" : "set `auto_converge = true`");
  return {};
}

SteeringOrder Steering::raise_downtime(Duration to) {
  downtime_ = to;
  futile_passes_ = 0;
  action_ =
      "allowed a pause of " + wardom::to_text(std::min(to, downtime_within(limits_.max_pause)));
  return {.kind = SteeringOrder::Kind::set_downtime, .downtime = to};
}

SteeringOrder Steering::give_up(const std::string& reason, const std::string& remedy) {
  action_ = limits_.post_copy_follows ? "ended pre-copy for post-copy" : "gave up";
  given_up_ = "the migration does not converge: " + reason + "; " + mib_text(pass_bytes_) +
              " are left to send at " + mib_text(bytes_per_second_) +
              "/s, which needs a pause of " + wardom::to_text(time_to_send(pass_bytes_)) +
              ", and the guest's budget is " + wardom::to_text(limits_.max_pause);
  if (!limits_.post_copy_follows)
    given_up_ += "; give a longer --max-pause, allow post-copy, " +
                 (remedy.empty() ? "" : remedy + " in [migration], ") +
                 "or migrate it when it is less busy";
  return {.kind = SteeringOrder::Kind::give_up, .why = given_up_};
}

// QEMU holds what is left against the limited rate, and then sends it without a limit.
Duration Steering::max_downtime(std::uint64_t rate_mib) const {
  const Duration plain = downtime_within(limits_.max_pause);
  const auto limit = static_cast<double>(rate_mib);
  if (rate_mib == 0 || limits_.last_phase_mib <= rate_mib ||
      bytes_per_second_ < kAtRateLimit * limit * kSteeringMib)
    return plain;
  return std::min(
      kLongestQemuDowntime,
      in_whole_ms(Seconds(plain) * static_cast<double>(limits_.last_phase_mib) / limit));
}

Duration Steering::time_to_send(double bytes) const {
  return in_whole_ms(Seconds(bytes / std::max(bytes_per_second_, 1.0)));
}

std::optional<Duration> Steering::time_left(const MigrationProgress& reading) const {
  const auto remaining = static_cast<double>(reading.remaining_bytes);
  if (pass_bytes_ == 0) {
    // Pages of zeros cost next to nothing, so the first pass goes by its own pace.
    const double done = static_cast<double>(reading.total_bytes) - remaining;
    if (done <= 0 || reading.sent_bytes == 0) return std::nullopt;
    return in_whole_ms(Seconds(reading.elapsed) * remaining / done);
  }
  if (shrink_ >= 1 || futile_passes_ >= kFutilePasses) return std::nullopt;
  return time_to_send(remaining + pass_bytes_ * shrink_ / (1 - shrink_));
}

}  // namespace wardom::core
