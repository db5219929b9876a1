// `wardomctl why` as JSON: the evidence behind the state of a host or guest.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "libha/core/base/result.hpp"
#include "libha/features/status/views.hpp"

namespace wardom::daemon {

Result<boost::json::value> why(const Sight& sight, const std::string& about);

}  // namespace wardom::daemon
