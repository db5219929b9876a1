// What is wrong with the file or program that a setting of wardom.toml names.
#pragma once

#include <string>
#include <vector>

#include "libha/config/config.hpp"
#include "libha/core/base/result.hpp"

namespace wardom {

struct SettingError {
  std::string key;  // as in ConfigProblem
  Error error;
};

inline std::vector<ConfigProblem> config_problems(const std::vector<SettingError>& errors) {
  std::vector<ConfigProblem> problems;
  problems.reserve(errors.size());
  for (const auto& [key, error] : errors) problems.push_back({0, 0, key, error.message});
  return problems;
}

}  // namespace wardom
