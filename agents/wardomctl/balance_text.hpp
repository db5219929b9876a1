// Plans and the state of balancing, as text for people. Pure.
#pragma once

#include <string>

#include "libha/api/balance.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::ctl {

// `unicode`: the bars may be of block characters.
std::string print_balance_plan(const api::BalancePlan& plan, const Paint& paint, bool unicode);
// The plan's migrations, its rule conflicts, and the hosts that take no part.
std::string print_balance_moves(const api::BalancePlan& plan, const Paint& paint);
std::string print_balance_status(const api::BalanceStatus& status, const Paint& paint);

}  // namespace wardom::ctl
