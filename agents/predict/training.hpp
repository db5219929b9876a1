// From drives' histories to a calibrated model. docs/internals/decisions/0056-disk-model.md says
// why.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "agents/predict/drive_history.hpp"
#include "libha/core/base/result.hpp"
#include "libha/features/health/model/model_file.hpp"

namespace wardom::predict {

// Of the drives in the fit.
inline constexpr std::size_t kLeastFitDrives = 100;
inline constexpr std::size_t kLeastFitFailures = 20;

using Progress = std::function<void(const std::string&)>;

struct Training {
  unsigned held_out_percent{0};
  std::string source{};  // what the drives were read from
  std::string credit{};
  // nullptr: from nothing. Else a few trees are added to it, which takes far less history.
  const health_model::ModelFile* base{nullptr};
  Progress progress{[](const std::string&) {}};
};

// Empty: there are enough. Else a sentence with the numbers.
std::string too_few_to_fit(const DriveSet& fit);
Result<health_model::ModelFile> train_model(const DriveSet& fit, const Training& training);

}  // namespace wardom::predict
