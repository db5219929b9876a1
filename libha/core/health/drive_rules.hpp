// The drives' counters: the learnt model for hard disks, plain signs of wear for the others.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "libha/core/health/disk_features.hpp"
#include "libha/core/health/disk_model.hpp"
#include "libha/core/health/series.hpp"
#include "libha/core/health/symptom.hpp"

namespace wardom::core::judging {

inline constexpr std::size_t kMaxDrives = 256;  // the one that was read longest ago makes room

// A drive is known by its serial number, so its past follows it when its name changes.
class DriveRules {
 public:
  void set_model(std::shared_ptr<const DiskModel> model);
  void recall(const Part& part);
  void judge(const Part& part, Round& round);

 private:
  struct Drive {
    DiskTrack track{};
    Counter damage{};
    std::uint64_t used{0};
  };

  Drive& drive_of(const Part& part);
  // Whether the risk is worth a finding.
  bool judge_risk(const Part& part, const DiskTrack& track, Round& round) const;

  std::shared_ptr<const DiskModel> model_{};
  std::map<std::string, Drive> drives_{};
  std::uint64_t uses_{0};
};

}  // namespace wardom::core::judging
