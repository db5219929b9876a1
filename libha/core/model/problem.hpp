// An entry of `wardomctl status`: what is wrong, where, and what to do.
#pragma once

#include <string>

namespace wardom::core {

struct Problem {
  std::string what;
  std::string where;
  std::string remedy;
  bool note{false};  // an accepted risk, or a fact worth knowing: nothing is broken
};

}  // namespace wardom::core
