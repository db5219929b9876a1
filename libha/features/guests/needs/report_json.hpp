// The result of `wardomctl guest check --json`, from wardomd or from wardomctl itself.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "libha/features/guests/needs/inspection.hpp"

namespace wardom::needs {

// [{"id", "why", "fix"}]; "fix" is null where nothing has to be done.
boost::json::array findings_json(const std::vector<Finding>& findings);
// {"guest", "accepted", "refusals", "remarks", "needs"}
boost::json::object report_json(const Report& report);

}  // namespace wardom::needs
