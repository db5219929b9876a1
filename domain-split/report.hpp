// What a plan looks like to people and programs. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "domain-split/losses.hpp"
#include "libha/base/text/table.hpp"

namespace wardom::split {

struct Plan {
  Site site;
  std::vector<Domain> domains;
  std::vector<Domain> present;  // empty: the hosts are in none
};

inline constexpr const char* kGuardianCost =
    "a guardian has a cost: with one, an outage of the state volume longer than\n"
    "volume.majority_timeout (3m by default) kills all protected guests, and a takeover waits as\n"
    "long. `outage = \"ride-out\"` under [volume], and no guardian, lifts that limit; a dead\n"
    "domain's guests then wait for its hosts\n";

boost::json::value to_json(const Plan& plan);
// `all`: also failures that take no majority, and each domain's hosts.
std::string to_text(const Plan& plan, bool all, const Paint& paint);

}  // namespace wardom::split
