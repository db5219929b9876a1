// What the quorum device's vote (lock/quorum_vote.hpp) has to know of the other hosts, and what is
// wrong with the device. Pure functions.
#pragma once

#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/lock/quorum_vote.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

// The ring that this host names in its beats; zero: none.
RingId announced_ring(const Evidence& evidence, const QuorumVote& quorum, Instant now);

// Fills in `others` and `cleared`.
void add_other_votes(VoteStanding& standing, const Evidence& evidence, const Board& board,
                     const QuorumVote& quorum, Instant now);

void add_quorum_problems(std::vector<Problem>& list, const Evidence& evidence,
                         const QuorumVote& quorum, Instant now);

}  // namespace wardom::core
