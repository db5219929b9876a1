// A problem as the console shows it (docs/internals/console-views.md).
#pragma once

#include <string>

#include "libha/wire/shown_problem.hpp"

namespace wardom::site {

using Severity = wire::ProblemSeverity;

struct Problem : wire::ShownProblem {
  std::string domain{};  // empty: of the whole site
};

}  // namespace wardom::site
