// Each drive's readings, by serial number, as they were read: never averaged.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/health/sample.hpp"

namespace wardom::health_store {

// One is kept each day, and whenever the drive's condition, an error count or its wear changes.
struct DriveReading {
  WallTime at{};
  core::Condition condition{core::Condition::unknown};
  std::string says{};
  bool host_emptied{false};               // at that time
  std::vector<core::Measure> measures{};  // raw, without limits
};

struct Drive {
  std::string serial{};
  std::string model{};
  std::string name{};  // its last, such as "sda"
  WallTime first_seen{};
  WallTime last_seen{};
  // When its source last listed any drive. If that is well after `last_seen`, the drive has gone.
  WallTime source_last_read{};
  bool host_emptied{false};              // when it was last seen
  std::vector<DriveReading> readings{};  // in the order in which they were read
};

// Only reads, also while wardom-health writes; blocks. `serial`: only that drive; empty: all.
// Error: the file is missing, damaged, no history or of a newer release, and what to do.
Result<std::vector<Drive>> read_drives(const std::filesystem::path& file,
                                       const std::string& serial = {});

}  // namespace wardom::health_store
