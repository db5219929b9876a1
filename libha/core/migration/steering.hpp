// Steers one pre-copy job: libvirt's statistics in, at most one order out (decision 0048).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libha/core/base/time.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::core {

struct SteeringLimits {
  Duration max_pause{};  // the guest's budget, Wardom's hand-over included
  bool may_throttle{false};
  Duration max_throttle_time{};
  bool post_copy_follows{false};
  // What the link is known to carry for this job once QEMU drops the rate limit; 0: unknown.
  std::uint64_t last_phase_mib{0};
};

// What `spec` leaves unset comes from `policy`.
SteeringLimits steering_limits(const MigrationSpec& spec, const MigrationPolicy& policy);

// Of QEMU's auto-converge, which takes a step after every second pass and stops at 99 %.
struct ThrottleSteps {
  int initial_percent{0};
  int increment_percent{0};
};
// The gentlest steps that reach 90 % within `max_throttle_time`. rate_mib 0: unknown.
ThrottleSteps throttle_steps(std::uint64_t memory_bytes, std::uint64_t rate_mib,
                             Duration max_throttle_time);

struct SteeringOrder {
  enum class Kind : std::uint8_t { go_on, set_downtime, give_up };
  Kind kind{Kind::go_on};
  Duration downtime{};  // set_downtime: QEMU's limit
  std::string why{};    // give_up: the reason and the remedy
};

class Steering {
 public:
  explicit Steering(const SteeringLimits& limits);

  // QEMU's downtime limit: to be set before the job begins.
  Duration downtime() const { return downtime_; }
  // Sets the reading's `stalled`, `time_left` and `action`. rate_mib: the job's limit, or 0.
  SteeringOrder steer(MigrationProgress& reading, std::uint64_t rate_mib);

 private:
  void note_reading(const MigrationProgress& reading);
  void note_pass(const MigrationProgress& reading);
  SteeringOrder decide(const MigrationProgress& reading, bool new_pass, std::uint64_t rate_mib);
  SteeringOrder raise_downtime(Duration to);
  SteeringOrder give_up(const std::string& reason, const std::string& remedy);
  Duration max_downtime(std::uint64_t rate_mib) const;
  Duration time_to_send(double bytes) const;
  std::optional<Duration> time_left(const MigrationProgress& reading) const;

  SteeringLimits limits_;
  Duration downtime_;
  MigrationProgress previous_{};
  double bytes_per_second_{0};  // smoothed
  Duration moved_at_{};         // when something was last sent

  double pass_bytes_{0};  // what the current pass began with; 0 in the first
  double shrink_{0};      // pass_bytes_ as a share of the pass before
  double least_bytes_{0};
  Duration least_at_{};
  unsigned futile_passes_{0};  // in a row, that have not come clearly below least_bytes_

  std::optional<Duration> throttled_at_;
  std::string action_;
  std::string given_up_;  // why; empty: it goes on
};

}  // namespace wardom::core
