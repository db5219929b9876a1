// What could make a plan look safer than it is: one switch under two spellings, and hosts whose
// switch is not given. Pure.
#pragma once

#include <string>
#include <vector>

#include "domain-split/site.hpp"

namespace wardom::split {

// Gives each rack, switch, feed and store one spelling, and adds to the site's warnings.
void review(Site& site);

// The hosts that lack a value of a kind which the inventory has, in the order of their names.
std::vector<std::string> hosts_without(const Site& site, Kind kind);

}  // namespace wardom::split
