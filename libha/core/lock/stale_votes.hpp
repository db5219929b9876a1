// Other hosts' quorum-device votes under earlier lock versions. A ring may vote under the present
// version only when no such vote of a host outside it can still count (quorum_vote.hpp).
// One thread, pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::core {

// A time as measured by two clocks, both of which may be wrong.
constexpr Duration counted_by_two_clocks(Duration time) {
  return counted_by_clock(counted_by_clock(time));
}

// What is known of another host's vote. Computed for each tick.
struct OtherVote {
  HostId host;
  bool dead{false};  // a verdict covers its newest incarnation
  // Of the newest read that showed its slot, or showed that the slot was never written.
  std::optional<Instant> read_issued;
  LockVersion under;        // its slot declares votes under this or later versions; 0: none
  Duration stands{0};       // how long the slot had been unchanged at that read
  Duration feed_window{0};  // T_F, as its slot states it
};

class StaleVotes {
 public:
  explicit StaleVotes(const Timing& timing) : feed_window_(timing.feed_window) {}

  // Begins each tick. vote_lasts: how long corosync may count a vote; nullopt: there is no device.
  void advance(LockVersion version, std::optional<Duration> vote_lasts, Instant now);
  // Follows advance() while there is a device and a ring. peer_cleared: see Beat::cleared.
  void check(const std::vector<OtherVote>& others, const std::vector<HostId>& ring,
             LockVersion peer_cleared);

  // The highest lock version known here.
  LockVersion version() const { return version_; }
  // That version if no host outside the ring has a stale vote, else 0.
  LockVersion cleared() const { return cleared_; }
  bool waiting() const { return waits_for_.has_value(); }
  // Whose vote is waited for, as a clause; empty: nobody's.
  std::string why_waiting(Instant now) const;

 private:
  bool may_count(const OtherVote& other) const;

  Duration feed_window_;
  Duration vote_lasts_{0};
  LockVersion version_;
  Instant version_since_{};
  LockVersion forgotten_;  // corosync has surely forgotten all votes under earlier versions
  // Hosts, in the ring or not, that have no vote under an earlier version than `version_`. They
  // never cast one again, since they read the ballots first.
  std::set<HostId> withdrawn_;
  LockVersion cleared_;
  std::optional<HostId> waits_for_;  // the first host outside the ring whose vote may still count
};

}  // namespace wardom::core
