// The results of `why` and `timeline` as text. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "libha/base/text/table.hpp"

namespace wardom::ctl {

std::string print_why(const boost::json::value& why, const Paint& paint);
std::string print_timeline(const boost::json::value& timeline, const Paint& paint);
std::string print_timeline_list(const boost::json::value& list, const Paint& paint);

}  // namespace wardom::ctl
