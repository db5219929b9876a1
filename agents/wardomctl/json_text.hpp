// JSON as `--json` prints it.
#pragma once

#include <boost/json/value.hpp>
#include <string>

namespace wardom::ctl {

// As boost::json::serialize, but with 20.0 where that writes 2E1.
std::string json_text(const boost::json::value& value);

}  // namespace wardom::ctl
