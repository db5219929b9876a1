// Gradient boosting by libxgboost, which is loaded only here, so the other commands run without it.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/core/health/disk_model.hpp"

namespace wardom::predict {

// A row for each example.
struct Examples {
  std::vector<core::DiskFeatures> features{};
  std::vector<float> labels{};
  std::vector<float> weights{};
  std::vector<float> margins{};  // the score to which the new trees add
};

using BoostParameters = std::vector<std::pair<std::string, std::string>>;

// Error: the library is not installed, and what to install.
Result<void> load_booster();
// Appends `trees` trees to `model`. On one thread: the same input gives the same trees.
Result<void> boost_trees(const Examples& examples, const BoostParameters& parameters, int trees,
                         const std::function<void(int)>& tree_done, core::DiskModel& model);

}  // namespace wardom::predict
