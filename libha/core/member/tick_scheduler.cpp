#include "libha/core/member/tick_scheduler.hpp"

#include <cstdint>

namespace wardom::core {
namespace {

// Whatever has no deadline of its own is noticed within this many beats.
constexpr std::int64_t kMaxBeatsBetweenFullTicks = 4;

}  // namespace

std::optional<Duration> TickScheduler::record_stall(Instant now) {
  if (stall_end_ == now) return std::nullopt;
  const auto tick_was_due = *last_tick_ + timing_.beat_interval;
  const auto length = now - std::max(tick_was_due, stall_end_.value_or(tick_was_due));
  stall_end_ = now;
  return length;
}

void TickScheduler::schedule(Instant deadline, bool acting, Instant now) {
  const auto longest =
      std::min(timing_.suspect_after, kMaxBeatsBetweenFullTicks * timing_.beat_interval);
  next_full_tick_ = std::min(deadline, now + longest);
  acting_ = acting;
}

}  // namespace wardom::core
