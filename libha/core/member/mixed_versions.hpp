// A domain whose hosts run different releases: which format levels they support, and what this host
// cannot read. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/member/member_settings.hpp"
#include "libha/core/member/own_lease.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

// Of a cell in an unknown format: why this host cannot take part, although the domain is at a level
// that its wardomd supports; empty: it can. That lasts until another keeper answers or this wardomd
// restarts.
std::string why_release_is_unfit(const MemberSettings& settings, const CellSeen& cell);

// The lowest level in which a cell of the domain is still written, and at most `level`.
Level oldest_stored_level(const Evidence& evidence, const Board& board, Level level);

// What both the keeper and the wardomd of a member support; nullopt: not known.
std::optional<Levels> levels_supported_by(HostId host, const MemberSettings& settings,
                                          const Evidence& evidence);

// One for each host, this one first, whose release is too old for the domain.
void add_level_problems(std::vector<Problem>& list, const MemberSettings& settings,
                        const Evidence& evidence, const OwnLease& lease);

}  // namespace wardom::core
