// This host's part in an outage of the state volume (detect/outage.hpp): it requests grants from
// the hosts of the lock's directory, grants their requests, and has the keeper extend the lease
// once all of them, or a majority, have granted.
//
// A daemon without its keeper, as after a boot in the outage, times no silence. It answers a
// request with its identity, which counts like an off reading.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/detect/outage.hpp"
#include "libha/core/lock/domain_lock.hpp"
#include "libha/core/member/guardian_grants.hpp"
#include "libha/core/member/long_grants.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/member/outage_limit.hpp"
#include "libha/core/member/outage_override.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/member/self_fence_policy.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class GrantExchange {
 public:
  GrantExchange(const MemberSettings& settings, Evidence& evidence, const Board& board,
                const DomainLock& domain_lock, const OwnLease& lease, const SelfFencePolicy& policy,
                const OutageOverride& by_operator);

  void recall(const BootJournal& journal, Instant now);
  void forget_recalled();
  void write(BootJournal& journal) const;

  // Before the evidence learns of this incarnation.
  void on_ready(const VolumeReady& ready);
  void on_stamp(const AskStamp& stamp) { outage_.on_stamp(stamp); }
  // Takes the grant and the request that a fresh beat may carry.
  void on_beat(const Beat& beat, Instant now);
  // Any beat, also one that the evidence has not taken for lack of an incarnation.
  void on_identity_reply(const Beat& beat);
  void on_reply(const GuardianReply& reply, Instant now) { guardian_.on_reply(reply, now); }
  // For a ward whose silence this host has just begun to time anew.
  GuardianReply reply_to(const WardRequest& request, Instant now);
  // Tells the evidence the directory, who of it is dead, and since when the others have had to ask
  // this host for grants.
  void follow_directory(Instant now);
  // Orders the extension of the lease when enough grants have come.
  void tick(Turn& turn);

  // Puts this host's own request, and the count of its grants, into its next beat.
  void add_request(Beat& beat, Instant now) const;
  // What this beat says to each addressee alone, grants among it.
  std::vector<BeatWord> replies(const Beat& beat, Instant now);
  // The hosts of the directory that need not be asked: their newest known boot is proved dead.
  // At most kMaxUnasked; any others are asked, and never grant.
  std::vector<HostId> dead_proposers() const;

  // This host requests or gives grants, or its lease rests on them.
  bool active() const { return outage_.asks() || outage_.riding_since() || outage_.has_grantees(); }
  // Since when its lease has rested on grants; nullopt: it rests on a heartbeat.
  std::optional<Instant> on_grants_since() const { return outage_.riding_since(); }
  // This host, once it may no longer act; while it has the volume, those that ask it for grants.
  std::vector<HostId> hosts_on_grants(Instant now) const;
  // nullopt: not known yet.
  std::optional<OutageLimit> limit(Instant now) const;
  void add_problems(std::vector<Problem>& list, Instant now) const;

 private:
  void set_directory();
  const std::vector<Proposer>& last_directory() const;
  bool has_own_verdict() const;
  void ask_guardian(const Outage::Asking& asking, Turn& turn);
  void add_guardian_limit(OutageLimit& limit, Instant now) const;
  void take_long_grant(HostId from, std::optional<Instant> at);
  std::optional<Duration> long_grant_left(Instant now) const;
  bool is_blocklisted(const Beat& beat) const;
  void add_countdown(std::vector<Problem>& list, Instant now) const;
  bool sure_of_directory() const;
  DirectoryWord known_directory() const;
  Outage::Asking whom_to_ask(Instant now) const;

  const MemberSettings& settings_;
  Evidence& evidence_;
  const Board& board_;
  const DomainLock& domain_lock_;
  const OwnLease& lease_;
  const SelfFencePolicy& policy_;
  const OutageOverride& by_operator_;

  Outage outage_;
  LongGrants long_grants_;
  GuardianGrants guardian_;
  std::vector<Proposer> recalled_directory_;
  std::map<HostId, std::uint64_t> to_answer_;  // requests that came while there was no keeper
  std::map<HostId, Instant> answered_;         // own requests, by hosts without theirs
  LockVersion directory_seen_;                 // by the last follow_directory()
  Level level_seen_;
  std::optional<Instant> first_seen_;      // when a directory was
  std::optional<Instant> reported_since_;  // on_grants_since(), as reported last
};

}  // namespace wardom::core
