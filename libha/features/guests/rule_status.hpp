// Which placement rules the domain's guests have, and which of them are broken now.
#pragma once

#include <string>
#include <vector>

#include "libha/api/rules.hpp"
#include "libha/features/context.hpp"

namespace wardom::daemon {

// For `guest rules`.
api::ListRules::Reply rule_list(const Sight& sight);
void add_rule_problems(const Sight& sight, std::vector<core::Problem>& list);

// A group of which the guest would be the only member, and that is called like a guest, was
// probably meant as that guest. Empty: there is none.
std::string doubt_about_groups(const Sight& sight, GuestId guest, const GuestRules& rules);
// Each with the guests that break it.
std::vector<core::RuleConflict> broken_rules(const Sight& sight);

}  // namespace wardom::daemon
