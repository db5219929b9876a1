// The order in which people read names: n2 before n10. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace wardom::split {

// Whether `a` comes before `b`; total: two different names are never alike.
bool in_order(std::string_view a, std::string_view b);

// For a message: "n1, n2, n3", and "and 7 more" after the first 64.
std::string listed(const std::vector<std::string>& names);

}  // namespace wardom::split
