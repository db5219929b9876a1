// The rules of all guests as data: what they are, and what a file of rules would make of them.
#pragma once

#include "libha/api/rules.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

api::ExportedRules export_rules(const Sight& sight);
api::RulesPlan plan_rules(const Sight& sight, const api::RulesPlanRequest& request);

}  // namespace wardom::daemon
