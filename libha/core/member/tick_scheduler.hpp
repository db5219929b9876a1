// Decides whether a tick evaluates everything or only sends a beat, and detects stalls of this
// daemon from the gaps between ticks.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "libha/core/base/timing.hpp"

namespace wardom::core {

class TickScheduler {
 public:
  explicit TickScheduler(const Timing& timing) : timing_(timing) {}

  // An input may have changed what a tick decides. A beat that repeats its sender's last one has
  // not: it only postpones the instant at which the sender falls silent.
  void mark_dirty() { dirty_ = true; }
  bool dirty() const { return dirty_; }

  // The last tick is so long ago that this daemon may have missed how a silence began.
  bool stalled(Instant now) const {
    return last_tick_ && now - *last_tick_ > bmc_word_lasts(timing_);
  }
  // Only while stalled(). Returns the part of the stall that no earlier call has returned; nullopt:
  // it was recorded at this instant already.
  std::optional<Duration> record_stall(Instant now);
  // A request issued then may have had its answer waiting for this daemon to resume.
  bool before_last_stall_ended(Instant then) const { return stall_end_ && then < *stall_end_; }

  // Begins a tick. true: it has to evaluate everything, and to call schedule() at its end.
  bool begin_tick(Instant now) {
    last_tick_ = now;
    return std::exchange(dirty_, false) || now >= next_full_tick_;
  }
  // acting: this host was able to decide and to start guests in the full tick that ends.
  void schedule(Instant deadline, bool acting, Instant now);
  void schedule_no_later_than(Instant deadline) {
    next_full_tick_ = std::min(next_full_tick_, deadline);
  }

  Instant next_full_tick() const { return next_full_tick_; }
  std::optional<Instant> last_tick() const { return last_tick_; }
  bool was_acting() const { return acting_; }

 private:
  const Timing& timing_;
  bool dirty_{true};
  bool acting_{false};
  Instant next_full_tick_{};
  std::optional<Instant> last_tick_;
  std::optional<Instant> stall_end_;
};

}  // namespace wardom::core
