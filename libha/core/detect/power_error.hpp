// The error of a power reading, which adapters write as "DEVICE: CAUSE; REMEDY" (port/power.hpp).
#pragma once

#include <string_view>

namespace wardom::core {

struct PowerError {
  explicit PowerError(std::string_view text) : cause(text.substr(0, text.rfind(kBeforeRemedy))) {
    if (cause.size() < text.size()) remedy = text.substr(cause.size() + kBeforeRemedy.size());
  }

  static constexpr std::string_view kBeforeRemedy = "; ";
  std::string_view cause;
  std::string_view remedy;  // empty: the adapter names none
};

}  // namespace wardom::core
