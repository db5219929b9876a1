// One host or guest with all its fields, for `host show` and `guest show`. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "libha/base/text/table.hpp"

namespace wardom::ctl {

// "key: value" lines. Lists, objects and texts of several lines are indented below their key, and
// milliseconds are shown as a time span or a time of day.
std::string print_details(const boost::json::value& shown, const Paint& paint);

}  // namespace wardom::ctl
