// How well a model foresees the failures of a set of drives.
#pragma once

#include <array>
#include <cstddef>
#include <vector>

#include "agents/predict/drive_history.hpp"
#include "libha/core/health/disk_model.hpp"
#include "libha/features/health/model/model_file.hpp"

namespace wardom::predict {

// Of all drive time, the riskiest.
inline constexpr std::array kFlaggedShares{0.005, 0.01, 0.02, 0.04};
// For each of those, the share of failures that came while the drive was flagged.
using Caught = std::array<double, kFlaggedShares.size()>;

// The time in which the risk was at least `from`, and below that of the next band.
struct RiskBand {
  double from{0};
  double share_of_time{0};
  double predicted{0};
  double observed{0};  // the share of it that a failure followed within the horizon
};

struct Evaluation {
  std::size_t drives{0};
  std::size_t failures{0};
  Caught model{};
  Caught plain_rule{};            // how many of SMART 5, 187, 197 and 198 are above 0
  std::vector<RiskBand> bands{};  // without empty ones
  std::vector<double> losses{};   // for each drive, the log loss of its risks
};

Evaluation evaluate_model(const core::DiskModel& model, const DriveSet& drives);

// The drives to judge a model on: of a set that it was fitted to, those that were held out.
struct FairDrives {
  DriveSet drives{};
  bool outside_fit{true};  // false: none was held out, so these are all, and they flatter it
};
FairDrives fair_drives(const health_model::ModelFile& file,
                       const std::vector<DriveHistory>& drives);

}  // namespace wardom::predict
