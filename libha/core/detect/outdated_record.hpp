// Whether a guest's record lacks a change that was made on its last host (decision 0087). Pure.
#pragma once

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"

namespace wardom::core {

// For Verdict::changed. A later boot's slot repeats what is still unrecorded.
GuestFilter changed_unrecorded(const Evidence& evidence, const Board& board, HostId host,
                               const Incarnation& boot);

// That host's keeper has seen the guest change, and nobody knows the new definition.
bool is_outdated(const Evidence& evidence, const Board& board, const Claim& record);

}  // namespace wardom::core
