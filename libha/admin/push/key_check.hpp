// Whether every host of a domain has the domain's key after a push. No host can tell that alone.
// Pure.
#pragma once

#include <vector>

#include "libha/admin/push/rollout.hpp"

namespace wardom::push {

// A domain's key is the one that most of its daemons use; where none runs, the pushing host's.
// Adds refusals and notes to the plans of `hosts`, which are one domain's and have been examined.
void judge_keys(const std::vector<PushedHost*>& hosts);

}  // namespace wardom::push
