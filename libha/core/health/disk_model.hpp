// The learnt model of hard disks: boosted trees, and the risk that they give a drive. Pure.
//
//   if (const auto reading = disk_reading_of(part)) {  // else the model has nothing to say
//     track.add(*reading);                             // one DiskTrack for each serial number
//     const DiskRisk risk = assess_disk(model, track);
//   }
//
// libha/features/health/model has the shipped model and reads a site's.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/core/health/disk_features.hpp"

namespace wardom::core {

inline constexpr std::chrono::hours kDiskHorizon{30 * 24};
inline constexpr std::size_t kMaxDiskReasons = 3;

struct DiskNode {
  float value{0};  // a leaf's score; else the threshold, below which the first child follows
  // Where the two children stand in DiskModel::nodes, after this node; 0: this is a leaf.
  std::uint32_t children{0};
  std::uint16_t feature{0};
  bool missing_is_below{false};
  friend bool operator==(const DiskNode&, const DiskNode&) = default;
};

// A drive's score is the sum of its leaves; `offset + slope * score` is the log-odds of its risk.
struct DiskModel {
  std::vector<DiskNode> nodes{};
  std::vector<std::uint32_t> roots{};
  double offset{0};
  double slope{1};
  friend bool operator==(const DiskModel&, const DiskModel&) = default;
};

// A healthy drive has about 0.001; one whose bad sectors have just grown, 0.1 to 0.5.
struct DiskRisk {
  double risk{0};  // of a failure within `within`, 0 to 1
  Duration within{kDiskHorizon};
  // The weightiest first, such as "pending sectors (SMART 197) at 8, last risen 3 days ago".
  // Empty where no attribute adds to the risk.
  std::vector<std::string> reasons{};
};

double disk_score(const DiskModel& model, const DiskFeatures& features);
double disk_risk(const DiskModel& model, const DiskFeatures& features);
DiskRisk assess_disk(const DiskModel& model, const DiskTrack& track);

}  // namespace wardom::core
