// Reads wardomd's answers to `status` and `host-here`. Pure; a missing key is an unknown value.
#pragma once

#include <boost/json/value.hpp>

#include "libha/admin/doctor/facts.hpp"

namespace wardom::doctor {

DaemonView daemon_view(const boost::json::value& status, const boost::json::value& host_here);

}  // namespace wardom::doctor
