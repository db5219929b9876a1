// Lists of words, for people.
#pragma once

#include <string>
#include <vector>

namespace wardom {

inline std::string joined(const std::vector<std::string>& words, const char* between = ", ") {
  std::string all;
  for (const auto& word : words) all += (all.empty() ? "" : between) + word;
  return all;
}

}  // namespace wardom
