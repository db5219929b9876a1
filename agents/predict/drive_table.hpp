// Tables of drives in CSV: readings, and histories. wardom-predict(8) has their columns.
#pragma once

#include <cstddef>
#include <functional>
#include <vector>

#include "agents/predict/drive_history.hpp"
#include "agents/predict/table_input.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/health/disk_features.hpp"

namespace wardom::predict {

inline constexpr std::size_t kMaxTableDrives = 1'000'000;
inline constexpr double kMaxDriveHours = 1'000'000;

// Errors name the line. Drives are numbered from 0 as they first appear; their rows may be mixed.
Result<void> for_each_reading(
    const TableText& table,
    const std::function<void(std::size_t drive, const core::DiskReading&)>& visit);
Result<std::vector<DriveHistory>> parse_histories(const TableText& table);

}  // namespace wardom::predict
