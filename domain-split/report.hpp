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

boost::json::value to_json(const Plan& plan);
// `all`: also failures that take no majority, and each domain's hosts.
std::string to_text(const Plan& plan, bool all, const Paint& paint);

}  // namespace wardom::split
