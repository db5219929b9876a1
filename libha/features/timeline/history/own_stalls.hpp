// Gaps between the turns of this wardomd. What arrives just after one may have waited since its
// beginning.
#pragma once

#include <optional>

#include "libha/core/base/timing.hpp"

namespace wardom::history {

class OwnStalls {
 public:
  explicit OwnStalls(const Timing& timing)
      : shortest_(timing.beat_interval + std::chrono::seconds{1}) {}

  // At the beginning of each turn. Returns the length of the stall that ends with it, if any.
  std::optional<Duration> on_turn(Instant now) {
    const auto gap = now - last_turn_.value_or(now);
    last_turn_ = now;
    if (gap < shortest_) return std::nullopt;
    began_ = now - gap;
    drained_ = now + kDrain;
    return gap;
  }

  // The earliest time at which something can have happened that arrived at `arrival`.
  [[nodiscard]] Instant earliest(Instant arrival) const {
    return arrival > began_ && arrival <= drained_ ? began_ : arrival;
  }

 private:
  // The adapters' threads have passed on what waited in their sockets by then.
  static constexpr Duration kDrain = std::chrono::milliseconds{200};

  Duration shortest_;
  std::optional<Instant> last_turn_;
  Instant began_;
  Instant drained_;
};

}  // namespace wardom::history
