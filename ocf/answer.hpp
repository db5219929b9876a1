// What stands in an answer of wardomd's.
#pragma once

#include <boost/json.hpp>

#include "libha/base/json/fields.hpp"
#include "libha/control/client/control_client.hpp"

namespace wardom::ocf {

// nullptr: wardomd has not answered, or has answered with an error.
inline const boost::json::object* shown_in(const control::Answer& answer) {
  return answer.exit_code == 0 ? answer.result.if_object() : nullptr;
}

}  // namespace wardom::ocf
