#include "libha/core/member/quorum_voting.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/lock/lock.hpp"
#include "libha/core/member/peers.hpp"

namespace wardom::core {

RingId announced_ring(const Evidence& evidence, const QuorumVote& quorum, Instant now) {
  const auto* ring = quorum.ring();
  return ring == nullptr ? RingId{} : ring_to_tell(evidence, *ring, now);
}

void add_other_votes(VoteStanding& standing, const Evidence& evidence, const Board& board,
                     const QuorumVote& quorum, Instant now) {
  const auto* ring = quorum.ring();
  standing.others.reserve(board.proposers().size());
  for (HostId host : board.proposers()) {  // all members are among them
    if (host == evidence.self()) continue;
    OtherVote other{host, false, std::nullopt, LockVersion{}};
    if (const auto* member = evidence.find(host)) {
      other.dead = machine_is_dead(board, *member);
      const auto& disk = member->disk;
      if (disk.slot) {
        // An extent that cannot be read may hold something newer.
        if (!disk.twin_damaged) other.read_issued = disk.shown_issued;
        other.under = disk.slot->votes_under;
        other.stands = *disk.shown_issued - *disk.timer_zero;
        other.feed_window = std::chrono::milliseconds{disk.slot->t_f_ms};
      } else {
        other.read_issued = disk.empty_issued;
      }
      const auto& beat = member->beats.newest;
      if (ring != nullptr && member->heard(now, evidence.timing()) && beat->ring == ring->ring)
        standing.cleared = std::max(standing.cleared, beat->cleared);
    }
    standing.others.push_back(other);
  }
}

void add_quorum_problems(std::vector<Problem>& list, const Evidence& evidence,
                         const QuorumVote& quorum, Instant now) {
  for (auto& problem : quorum.problems()) list.push_back(std::move(problem));
  if (!quorum.is_set()) return;
  for (HostId host : evidence.members()) {
    const auto& member = evidence.of(host);
    if (host == evidence.self() || !member.heard(now, evidence.timing())) continue;
    const auto digest = member.beats.newest->device_digest;
    if (digest == 0)
      list.push_back({"quorum-device-differs/absent"_problem, about(host)});
    else if (digest != quorum.device_digest())
      list.push_back({"quorum-device-differs"_problem, about(host)});
  }
}

}  // namespace wardom::core
