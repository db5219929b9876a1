// Questions about the other members that several parts of a member ask. Pure functions.
#pragma once

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"

namespace wardom::core {

// A verdict covers the newest known incarnation of another member. For this host, see
// OwnLease::has_verdict.
inline bool peer_has_verdict(const Evidence& evidence, const Board& board, HostId peer) {
  const auto& incarnation = evidence.of(peer).incarnation();
  return !incarnation.is_none() && board.verdict_on(peer, incarnation) != nullptr;
}

// The same, also by what the previous daemon had read.
inline bool has_known_verdict(const Evidence& evidence, const Board& board, HostId host) {
  const auto& member = evidence.of(host);
  if (member.recalled.has_verdict && member.recalled.newest == member.newest_boot()) return true;
  return member.newest_boot() == member.incarnation() && peer_has_verdict(evidence, board, host);
}

// The whole machine is dead, its corosync too: a host that has released its incarnation lives on.
bool machine_is_dead(const Board& board, const MemberEvidence& member);

// It has a verdict or has left the domain, so no beat is expected from it.
bool peer_is_gone(const Evidence& evidence, const Board& board, HostId peer);

// Some member from which beats are expected is not heard.
bool any_peer_silent(const Evidence& evidence, const Board& board, Instant now);

// Some member that is heard announces that its wardomd, or the whole host, stops.
bool any_peer_stopping(const Evidence& evidence, Instant now);
// Another host that is heard says that its heartbeats are not written.
bool any_peer_lacks_volume(const Evidence& evidence, Instant now);

}  // namespace wardom::core
