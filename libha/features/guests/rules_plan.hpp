// The rules of all guests as data: what they are, and what a file of rules would make of them. A
// guest's rules are an object with the keys and words of the request "guest-set".
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "libha/features/context.hpp"

namespace wardom::daemon {

// {"cluster", "domain", "guests": [{"name", "uuid", "manager", "wanted", "has_owner",
// "waive", "rules"}]}, by name.
// Rules that are at their default are left out.
boost::json::value export_rules(const Sight& sight, const boost::json::object& request);

// The request has "guests": [{"name", "uuid", "rules"}], where a missing rule means its default,
// and "unprotected": [{"name", "uuid"}], which they may name too. The result has "faults":
// [{"index", "key", "what"}], or else "guests": [{"name", "uuid", "protected", "before", "after"}]
// in the request's order, with every key. Changes nothing.
boost::json::value plan_rules(const Sight& sight, const boost::json::object& request);

}  // namespace wardom::daemon
