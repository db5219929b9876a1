#include "libha/config/balance_keys.hpp"

#include <chrono>

namespace wardom {

core::BalancePolicy read_balance_keys(toml_text::Section& section) {
  using namespace std::chrono_literals;
  core::BalancePolicy policy;
  if (const auto mode = section.word("mode", {"off", "advise", "act"}))
    policy.mode = static_cast<core::BalanceMode>(*mode);
  if (const auto goal = section.word("goal", {"spread", "pack"}))
    policy.goal = static_cast<core::BalanceGoal>(*goal);
  section.count("eagerness", core::kLeastEagerness, core::kMostEagerness, policy.eagerness);
  section.duration("interval", 1s, 1h, policy.interval);
  section.duration("rest", 1s, 24h, policy.rest);
  section.count("max_migrations", 1, core::kMostRoundMigrations, policy.max_migrations);
  section.finish();
  return policy;
}

}  // namespace wardom
