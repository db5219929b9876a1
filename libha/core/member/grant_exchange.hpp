// This host's part in an outage of the state volume (detect/outage.hpp): it requests grants from
// the hosts of the lock's directory, grants their requests, and has the keeper extend the lease
// once all of them have granted.
#pragma once

#include <optional>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/detect/outage.hpp"
#include "libha/core/lock/domain_lock.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class GrantExchange {
 public:
  GrantExchange(const MemberSettings& settings, Evidence& evidence, const Board& board,
                const DomainLock& domain_lock, const OwnLease& lease);

  // Before the evidence learns of this incarnation.
  void on_ready(const VolumeReady& ready);
  void on_stamp(const AskStamp& stamp) { outage_.on_stamp(stamp); }
  // Takes the grant and the request that a fresh beat may carry.
  void on_beat(const Beat& beat, Instant now);
  // Tells the evidence since when the others have had to ask this host for grants.
  void follow_directory(Instant now);
  // Orders the extension of the lease when all grants have come.
  void tick(Turn& turn);

  // Puts this host's own request into its next beat.
  void add_request(Beat& beat) const;
  // What the next beat says to each addressee alone, grants among it.
  std::vector<BeatWord> replies(Instant now) const;
  // The hosts of the directory that need not be asked: their newest known boot is proved dead.
  // At most kMaxUnasked; any others are asked, and never grant.
  std::vector<HostId> dead_proposers() const;

  // This host requests grants, or its lease rests on them.
  bool active() const { return outage_.asks() || outage_.riding_since(); }
  // Since when its lease has rested on grants; nullopt: it rests on a heartbeat.
  std::optional<Instant> on_grants_since() const { return outage_.riding_since(); }
  void add_problems(std::vector<Problem>& list, Instant now) const;

 private:
  std::vector<HostId> proposers_with_verdict() const;
  void add_ride_out_problems(std::vector<Problem>& list) const;
  DirectoryWord known_directory() const;
  Outage::Asking whom_to_ask() const;

  const MemberSettings& settings_;
  Evidence& evidence_;
  const Board& board_;
  const DomainLock& domain_lock_;
  const OwnLease& lease_;

  Outage outage_;
  LockVersion directory_seen_;             // by the last follow_directory()
  std::optional<Instant> reported_since_;  // on_grants_since(), as reported last
};

}  // namespace wardom::core
