// The stages of a round, in their order. None makes worse what one before it mends, and each of
// its migrations improves something, so under a steady load the rounds come to an end
// (docs/internals/decisions/0059).
#pragma once

#include "libha/core/balance/draft.hpp"

namespace wardom::core::balancing {

// avoid, labels and apart; then prefer.
void mend_rules(Draft& draft);
// The rules that the plan leaves broken, and that no later one will mend as things are.
void name_conflicts(Draft& draft);
void mend_room(Draft& draft);
void bring_home(Draft& draft);
void lower_contention(Draft& draft);
void empty_a_host(Draft& draft);

}  // namespace wardom::core::balancing
