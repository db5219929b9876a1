// The inspection of a definition as a step of a request.
#pragma once

#include <boost/json/value.hpp>
#include <functional>

#include "libha/control/control_server.hpp"
#include "libha/features/guests/probes/inspections.hpp"

namespace wardom::daemon {

// Inspects a definition; where that fails, `answer` is told so instead of `then`.
void inspect(Inspections& inspections, needs::Subject subject, const control::Answer& answer,
             std::function<void(needs::Report)> then);
boost::json::value refusal_of(const needs::Report& report);

}  // namespace wardom::daemon
