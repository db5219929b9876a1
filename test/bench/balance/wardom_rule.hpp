// Wardom in a replay: the real estimator of demand, and the real planner once after each step.
#pragma once

#include <cstddef>
#include <memory>

#include "libha/core/base/ids.hpp"
#include "libha/core/model/balance.hpp"
#include "test/bench/balance/rule.hpp"

namespace wardom::replay {

GuestId guest_id(std::size_t index);
HostId host_id(std::size_t index);

std::unique_ptr<Rule> wardom_rule(const core::BalancePolicy& policy);

}  // namespace wardom::replay
