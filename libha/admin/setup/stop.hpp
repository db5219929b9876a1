// Why setup does not go on.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "libha/base/text/join.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::setup {

struct Stop {
  int code{kFailed};  // of the process
  std::string message;
};

template <class T>
using Outcome = boost::outcome_v2::basic_result<T, Stop, boost::outcome_v2::policy::terminate>;

inline auto stop(int code, std::string message) {
  return boost::outcome_v2::failure(Stop{code, std::move(message)});
}

// Each on a line of its own, below a heading.
inline std::string indented(const std::vector<std::string>& lines) {
  return "\n  " + joined(lines, "\n  ");
}

inline auto refusal(const std::vector<std::string>& obstacles) {
  return stop(kRefused, "setup cannot go on:" + indented(obstacles));
}

}  // namespace wardom::setup
