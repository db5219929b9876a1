// Balancing for people and programs: plans, its state, and what `status` says of it. Reads the
// daemon's state; changes nothing.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "libha/api/balance.hpp"
#include "libha/core/model/balance_records.hpp"
#include "libha/features/context.hpp"
#include "libha/features/migration/log/migration_record.hpp"

namespace wardom::daemon {

// For so long `status` mentions a migration for balance.
inline constexpr Duration kBalancedLately = std::chrono::hours{1};

// Why `balance apply` may begin no migration now; empty: it may.
std::string apply_refusal(const core::BalanceView& view, bool outside_windows);

// The mode, what holds balancing back, the round under way and the decider's advice.
api::BalanceState balance_state(const Sight& sight);
// `policy`: that it was planned by.
api::BalancePlan shown_plan(const Sight& sight, const core::BalancePolicy& policy,
                            const core::BalancePlan& plan);

// The advice, the rule conflicts, and what rounds have migrated lately.
void add_balance_problems(const Sight& sight, std::vector<core::Problem>& list);
// What `balance apply` has migrated from this host lately. `records`: the newest first.
std::optional<core::Problem> applied_note(
    const std::vector<const history::MigrationRecord*>& records, const HostConfig& host,
    WallTime now);

}  // namespace wardom::daemon
