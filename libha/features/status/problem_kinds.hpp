// Recognises problems by their words, which is all that another host's report has of them. Tests
// feed these functions what the producers write, so that a rewording fails there.
#pragma once

#include <string_view>

#include "libha/core/model/problem.hpp"

namespace wardom::daemon {

// While it lasts, no guest would be recovered here.
bool stops_recovery(const core::Problem& problem);
// wardomd knows of a hold only by the words with which its keeper refuses it.
bool tells_of_hold(std::string_view what);

}  // namespace wardom::daemon
