// Problems in the catalogue's words, for tests that have no wardom.toml: a host is "host 3".
#pragma once

#include <vector>

#include "libha/features/problems/catalogue/speaker.hpp"

namespace wardom {

inline wire::ShownProblem in_words(const core::Problem& problem, HostId self = HostId{1}) {
  static const Config kNoConfig;
  return catalogue::Speaker{kNoConfig, self}.show(problem);
}

inline std::vector<wire::ShownProblem> in_words(const std::vector<core::Problem>& problems,
                                                HostId self = HostId{1}) {
  std::vector<wire::ShownProblem> shown;
  shown.reserve(problems.size());
  for (const auto& problem : problems) shown.push_back(in_words(problem, self));
  return shown;
}

}  // namespace wardom
