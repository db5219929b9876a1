#include "libha/core/balance/planner.hpp"

#include "libha/core/balance/draft.hpp"
#include "libha/core/balance/stages.hpp"

namespace wardom::core {

BalancePlan plan_balance(const BalanceScene& scene) {
  balancing::Draft draft(scene);
  for (const auto stage :
       {balancing::mend_rules, balancing::name_conflicts, balancing::mend_room,
        balancing::bring_home, balancing::lower_contention, balancing::empty_a_host}) {
    draft.begin_stage();
    stage(draft);
  }
  return draft.finish();
}

}  // namespace wardom::core
