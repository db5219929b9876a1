// Reports each change of a host's state, of this host's links, of the decider and of the volume
// once. Every host logs what it sees, but only one attaches the Event that reaches people. A host
// raises those about its own links itself, since the others cannot tell whose cable has failed; the
// decider raises those about other hosts.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/election.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/member/telling.hpp"
#include "libha/core/member/volume_poller.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class ChangeReporter {
 public:
  ChangeReporter(const MemberSettings& settings, const Evidence& evidence, const Board& board,
                 const OwnLease& lease, const VolumePoller& volume, const Election& election);

  void report_hosts(Turn& turn);
  void report_links(Turn& turn);
  void report_decider(const Candidacy& own, Turn& turn);
  void report_volume(Turn& turn);

 private:
  struct ReportedHost {
    HostState state{HostState::unknown};
    Presence presence{Presence::unknown};
    std::optional<Instant> silent_since;
  };
  struct ReportedLink {
    bool lost{false};
    std::optional<Instant> differs_since;  // the link's state from what was reported
  };

  Event event_for(ReportedHost& reported, HostState state, Instant now) const;
  bool raises_host_events(Instant now) const;
  bool connected(Link link, Instant now) const;

  const MemberSettings& settings_;
  const Evidence& evidence_;
  const Board& board_;
  const OwnLease& lease_;
  const VolumePoller& volume_;
  const Election& election_;

  // As reported last.
  std::vector<ReportedHost> hosts_;  // by member
  std::array<ReportedLink, kLinks> links_;
  HostId decider_;
  LockVersion version_;
  bool volume_ok_{true};
};

}  // namespace wardom::core
