#include "libha/core/detect/own_heartbeats.hpp"

#include <algorithm>
#include <utility>

namespace wardom::core {

void OwnHeartbeats::on_written(Instant now) {
  if (in_gap(now)) written_since_ = now;
  if (stalled(now)) stall_ends_ = {now, stall_ends_[0], stall_ends_[1]};
  stalled_for_ += overdue(now);
  expected_since_ = newest_ = watched_until_ = now;
  watched_ = {};
  if (std::exchange(in_outage_, false)) outage_ended_ = now;
}

void OwnHeartbeats::on_tick(Instant now) {
  watched_ += std::min(now - watched_until_.value_or(now), longest_tick_);
  watched_until_ = now;
  if (watched_ > stall_after_) in_outage_ = true;
}

Duration OwnHeartbeats::written_for(Instant now) const {
  if (in_gap(now)) return {};
  return *newest_ - *written_since_;
}

std::optional<Instant> OwnHeartbeats::last_stall(Instant now) const {
  return stalled(now) ? now : stall_ends_.front();
}

// By how much the present gap exceeds the longest one that is no stall.
Duration OwnHeartbeats::overdue(Instant now) const {
  if (!expected_since_) return {};
  return std::max(now - *expected_since_ - stall_after_, Duration::zero());
}

}  // namespace wardom::core
