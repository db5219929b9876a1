#include "libha/core/lock/stale_votes.hpp"

#include <algorithm>

#include "libha/core/base/host_text.hpp"

namespace wardom::core {

void StaleVotes::advance(LockVersion version, std::optional<Duration> vote_lasts, Instant now) {
  if (version_ != version) {
    version_ = version;
    version_since_ = now;
    withdrawn_.clear();
  }
  if (vote_lasts) {
    vote_lasts_ = *vote_lasts;
    if (now - version_since_ >= counted_by_two_clocks(vote_lasts_)) forgotten_ = version_;
  }
  cleared_ = {};
  waits_for_.reset();
}

// A host inside the ring is not waited for. It is still checked: it may leave, and its stale vote
// would then count in its new ring.
//
// The result is sent to the ring's other hosts, since a daemon that has just started cannot know
// how long a slot has been unchanged.
void StaleVotes::check(const std::vector<OtherVote>& others, const std::vector<HostId>& ring,
                       LockVersion peer_cleared) {
  if (version_ == LockVersion{}) return;
  for (const auto& other : others) {
    if (forgotten_ == version_) break;
    // A verdict says nothing about the host's next boot, so it is not remembered.
    if (other.dead || withdrawn_.contains(other.host)) continue;
    const bool inside = std::find(ring.begin(), ring.end(), other.host) != ring.end();
    if (!may_count(other) || (!inside && peer_cleared >= version_))
      withdrawn_.insert(other.host);
    else if (!inside && !waits_for_)
      waits_for_ = other.host;
  }
  if (!waits_for_) cleared_ = version_;
}

// Whether a vote of that host under an earlier version may count, now or in a later ring.
//
// A host that votes has written its slot within T_F/2 before the read on which the vote rests. So
// if the slot is unchanged for that long plus the life of a vote, there is none. A vote cast after
// the read that shows this is cast in knowledge of the present version.
bool StaleVotes::may_count(const OtherVote& other) const {
  if (!other.read_issued || *other.read_issued < version_since_) return true;
  const auto window = std::max(other.feed_window, feed_window_);
  return other.under != LockVersion{} && other.under < version_ &&
         other.stands < counted_by_two_clocks(window / 2 + vote_lasts_);
}

std::string StaleVotes::why_waiting(Instant now) const {
  if (!waits_for_) return {};
  return "the vote of " + host_text(*waits_for_) + ", outside this ring, may still count for " +
         wardom::to_text(std::chrono::ceil<std::chrono::seconds>(
             std::max(version_since_ + vote_lasts_ - now, Duration{0}))) +
         " or so";
}

}  // namespace wardom::core
