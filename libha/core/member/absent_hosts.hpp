// What waits for a host whose wardomd is away, and that no timeout ends (docs/internals/waits.md).
#pragma once

#include <vector>

#include "libha/core/member/member_views.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom::core {

void add_absent_host_problems(std::vector<Problem>& list, const Board& board,
                              const std::vector<HostView>& hosts);
// This host was removed from its domain, and still has the old wardom.toml.
bool is_removed(const Evidence& evidence, const Board& board, Instant now);

}  // namespace wardom::core
