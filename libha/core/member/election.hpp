// Who decides. From the evidence it works out this host's place among the candidates, whether the
// owner of the domain lock is gone, and whether this host should give the lock up; it drives the
// ballots (lock/domain_lock.hpp) with that, and says what their outcome means for this host.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/lock/domain_lock.hpp"
#include "libha/core/lock/lock.hpp"
#include "libha/core/lock/quorum_vote.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/member/membership.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/member/volume_poller.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class Decider;

// What the election has to know of this host beside its lease and its reads.
struct Candidacy {
  std::uint64_t beats_sent{0};  // since this daemon started
  bool table_loaded{false};     // it has read its own table of guests
};

class Election {
 public:
  Election(const MemberSettings& settings, Evidence& evidence, const Board& board,
           DomainLock& domain_lock, const QuorumVote& quorum, const Decider& decider,
           const OwnLease& lease, const VolumePoller& volume);

  // A beat that differs from its sender's last one.
  void on_changed_beat(const Beat& beat, Turn& turn) { membership_.on_beat(beat, turn); }
  // Returns the split groups as they are now.
  Groups tick(const Candidacy& own, Turn& turn);

  // As of the last tick.
  const LockView& last_view() const { return last_view_; }
  // As of the last tick, this host is in no ring, or in one with fewer candidates than another.
  bool outside_ring() const { return outside_ring_since_.has_value(); }
  LockView view(const Candidacy& own, Instant now) const;
  // The daemon life of another host that owns the lock is proved to be over.
  bool owner_gone(Instant now) const;
  std::string why_no_decider(const Candidacy& own, Instant now) const;
  const Membership& membership() const { return membership_; }
  // It is this daemon, or is heard in the boot that took the lock.
  bool owner_lives(Instant now) const;

 private:
  Contention candidates(const Candidacy& own, Instant now) const;
  LockStanding standing(const Contention& candidates, const Candidacy& own, Instant now) const;
  LockView view_among(const Contention& candidates, Instant now) const;
  MemberSet hosts_ahead(const Contention& candidates, const LockView& view) const;
  void update_timers(const Contention& candidates, Instant now);
  void update_ring_consent();
  bool owner_silent(Instant now) const;
  bool owner_suspect(Instant now) const;
  bool decisions_fail(Instant now) const;
  bool partition_settled(Instant now) const;
  bool defers_to_ring(Instant now) const;

  const MemberSettings& settings_;
  Evidence& evidence_;
  const Board& board_;
  DomainLock& domain_lock_;
  const QuorumVote& quorum_;
  const Decider& decider_;
  const OwnLease& lease_;
  const VolumePoller& volume_;

  Membership membership_;
  LockView last_view_;
  std::optional<Instant> owner_suspect_since_;
  std::vector<MemberSet> partition_;  // the split groups as of the last tick
  Instant partition_since_{};
  std::vector<MemberSet>
      relinquished_in_;  // the partition in which this host last gave the lock up
  std::optional<Instant> outside_ring_since_;
  std::optional<Instant> relinquished_to_ring_;  // when it gave the lock up for that, since then
};

}  // namespace wardom::core
