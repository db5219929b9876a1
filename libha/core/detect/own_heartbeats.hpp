// This host's acknowledged disk heartbeats, and the storage stalls that their gaps show. A stall
// explains why other hosts' slots stand still too. One thread, pure.
#pragma once

#include <array>
#include <optional>

#include "libha/core/base/timing.hpp"

namespace wardom::core {

class OwnHeartbeats {
 public:
  explicit OwnHeartbeats(const Timing& timing)
      : longest_gap_(timing.feed_window / 2),
        stall_after_(disk_silent_after(timing)),
        longest_tick_(timing.suspect_after) {}

  // Heartbeats are expected from now on, unless they already are.
  void expect(Instant now) { expected_since_ = expected_since_.value_or(now); }
  void on_written(Instant now);

  // Since when heartbeats have been acknowledged without a gap above T_F/2.
  std::optional<Instant> written_since() const { return written_since_; }
  // The length of that run, up to its newest heartbeat; zero during such a gap.
  Duration written_for(Instant now) const;
  bool written_after(Instant then) const { return newest_ > then; }

  // A stall is a gap so long that another host's slot would count as silent.
  bool stalled(Instant now) const { return overdue(now) > Duration::zero(); }
  // The last moment of a stall; nullopt: there has been none.
  std::optional<Instant> last_stall(Instant now) const;
  // The total excess of the stalls that have ended.
  Duration stalled_for() const { return stalled_for_; }
  // The last three stalls all ended between these two moments.
  bool three_stalls_ended(std::optional<Instant> from, std::optional<Instant> to) const {
    return stall_ends_.back() > from && to > stall_ends_.front();
  }

  // An outage is a stall that this daemon has watched, or the loss of its keeper, as under a hold.
  // A gap in which the daemon itself stood still is none: the heartbeats were only told late.
  void on_tick(Instant now);
  void on_volume_lost() { in_outage_ = true; }
  bool in_outage() const { return in_outage_; }
  // When the last one ended; nullopt: none has.
  std::optional<Instant> last_outage() const { return outage_ended_; }

 private:
  bool in_gap(Instant now) const { return !newest_ || now - *newest_ > longest_gap_; }
  Duration overdue(Instant now) const;

  Duration longest_gap_;
  Duration stall_after_;
  Duration longest_tick_;  // between two full ticks of a daemon that runs
  std::optional<Instant> newest_;
  std::optional<Instant> written_since_;
  std::optional<Instant> expected_since_;             // the next heartbeat
  std::array<std::optional<Instant>, 3> stall_ends_;  // newest first
  Duration stalled_for_{0};
  std::optional<Instant> watched_until_;
  Duration watched_{0};  // of the present gap
  bool in_outage_{false};
  std::optional<Instant> outage_ended_;
};

}  // namespace wardom::core
