// Slot::votes_under, as the keeper holds it. It outlasts wardomd, as corosync's vote does, and
// lapses with that vote: else every new owner of the lock would wait for it (decision 0011). Pure.
#pragma once

#include <optional>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"

namespace wardom {

// No vote counts for longer after its wardomd, whatever corosync.conf says.
inline constexpr Duration kLongestVote = std::chrono::minutes{4};

class VoteStatement {
 public:
  // What an earlier keeper has left in the slot.
  void recall(LockVersion under) {
    if (!under_) under_ = under;
  }
  // `under`: none, to leave it as it is. `lasts`: zero, if that daemon does not say.
  void on_published(std::optional<LockVersion> under, Duration lasts) {
    if (under) under_ = under;
    lasts_ = lasts == Duration::zero() ? kLongestVote : lasts;
    alone_since_.reset();
  }
  // Before each heartbeat.
  void tick(bool has_daemon, Instant now) {
    if (has_daemon) return alone_since_.reset();
    if (!alone_since_) alone_since_ = now;
    if (under() == LockVersion{} || now - *alone_since_ < lasts_) return;
    under_ = LockVersion{};
    lapsed_ = now;
  }

  LockVersion under() const { return under_.value_or(LockVersion{}); }
  // What a daemon may rely on of an acknowledged heartbeat: a later one may have withdrawn it.
  LockVersion still_stated(LockVersion stated, Instant submitted) const {
    return submitted <= lapsed_ ? LockVersion{} : stated;
  }

 private:
  std::optional<LockVersion> under_;
  Duration lasts_{kLongestVote};
  std::optional<Instant> alone_since_;
  Instant lapsed_;
};

}  // namespace wardom
