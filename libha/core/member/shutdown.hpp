// Orderly shutdown: a restart of wardomd alone, or a shutdown of the whole host.
//
// Guests that a host stops on its way down are meant to run, so each is given up as soon as it is
// off, and starts elsewhere. When none is left the host announces that it leaves: nobody takes it
// for dead, and nobody powers off a machine that is about to boot.
#pragma once

#include <cstdint>

#include "libha/core/lock/domain_lock.hpp"
#include "libha/core/lock/quorum_vote.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class Target;

// beats_sent, wherever it is an argument: by this daemon so far.
class Shutdown {
 public:
  Shutdown(const MemberSettings& settings, DomainLock& domain_lock, QuorumVote& quorum,
           Target& target, const OwnLease& lease)
      : settings_(settings),
        domain_lock_(domain_lock),
        quorum_(quorum),
        target_(target),
        lease_(lease) {}

  void on_host_stops(Turn& turn);
  void on_daemon_stops(const Leaving& leaving, std::uint64_t beats_sent, Turn& turn);
  void tick(std::uint64_t beats_sent, Turn& turn);

  // The host or its daemon has been told to stop.
  bool begun() const { return host_stops_ || daemon_stops_; }
  // Beats announce an orderly stop with no guest to look after.
  bool leaving() const { return leaving_; }
  // Beats announce an orderly stop after which the daemon may be back at once.
  bool restarting() const { return restarting_; }
  // Guests are still being given up because the host shuts down, and that is worth waiting for.
  bool hands_over(Instant now) const;
  // The others were told, and the lock and the vote need no further write. The process may end once
  // it does not hand over guests either.
  bool announced(std::uint64_t beats_sent) const;

 private:
  const MemberSettings& settings_;
  DomainLock& domain_lock_;
  QuorumVote& quorum_;
  Target& target_;
  const OwnLease& lease_;

  bool host_stops_{false};
  bool daemon_stops_{false};
  bool leaving_{false};
  bool restarting_{false};
  Instant handover_deadline_{};
  std::uint64_t announced_from_{0};  // beats that were sent before the present announcement
};

}  // namespace wardom::core
