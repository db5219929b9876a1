#include "libha/features/status/problem_kinds.hpp"

#include <algorithm>
#include <initializer_list>

namespace wardom::daemon {

bool stops_recovery(const core::Problem& problem) {
  if (problem.where == "state volume" || problem.where == "domain lock") return true;
  return std::ranges::any_of(
      std::initializer_list<std::string_view>{
          "disarmed by ", "the domain is split", "no use of the state volume",
          "reads of the state volume", "the state volume is away", "heartbeats are not written",
          "has not come back from a planned hold"},
      [&](std::string_view words) { return problem.what.starts_with(words); });
}

bool tells_of_hold(std::string_view what) {
  return what.starts_with("no use of the state volume") &&
         what.find("is held ") != std::string_view::npos;
}

}  // namespace wardom::daemon
