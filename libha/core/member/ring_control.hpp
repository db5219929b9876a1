// Follows corosync's ring. With `[corosync] hurry` it speeds the ring up while that still contains
// a host that is proved dead: Pacemaker acts only in a ring without that host.
#pragma once

#include <optional>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/membership.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class RingControl {
 public:
  RingControl(Evidence& evidence, const Board& board, const Membership& membership, bool may_hurry)
      : evidence_(evidence), board_(board), membership_(membership), may_hurry_(may_hurry) {}

  void on_members(const RingMembers& members, Turn& turn);
  void on_quorum(const RingQuorum& quorum, Turn& turn);
  void on_lost(const RingLost& lost, Turn& turn);
  // decider: kNoHost if nobody decides. stopping: this host or its daemon is shutting down.
  void tick(HostId decider, bool stopping, Turn& turn);

 private:
  bool waits_for_dead_host(Instant now) const;
  std::optional<FormRing> ring_to_form(HostId decider, Instant now) const;

  Evidence& evidence_;
  const Board& board_;
  const Membership& membership_;
  const bool may_hurry_;
  bool hurrying_{false};           // as ordered last
  bool formation_ordered_{false};  // during this hurry
  bool has_foreign_nodes_{false};  // the ring has nodes that are not members
};

}  // namespace wardom::core
