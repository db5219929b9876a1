// What smartctl and nvme-cli print with --json. The text is UTF-8, and may hold the outputs for
// several drives, one after the other or in an array. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/core/health/sample.hpp"

namespace wardom::health_linux {

inline constexpr std::size_t kMaxDriveOutputBytes = 4 * 1024 * 1024;
inline constexpr std::size_t kMaxDrives = 256;

struct ScannedDrive {
  std::string device{};  // "/dev/sda", "/dev/bus/0"
  std::string type{};    // for --device: "sat", "megaraid,3"
  std::string name{};    // of its part: "sda", "bus/0 megaraid,3"
  std::string open_error{};
};
// Of `smartctl --scan-open --json`. An error completes "the output …".
Result<std::vector<ScannedDrive>> parse_scan(std::string_view text);

struct DriveOutput {
  // A part for each drive, `unknown` without a verdict; `failure` if there is no drive in it.
  core::Sample sample{};
  // Of a drive without a verdict:
  bool asleep{false};
  bool lacks_smart{false};  // such as a volume of a RAID controller
  std::string why_unknown{};
};
DriveOutput parse_smartctl(std::string_view text);
// Of `nvme smart-log`, or of `nvme list`, which names drives and tells nothing of their health.
DriveOutput parse_nvme_cli(std::string_view text);

}  // namespace wardom::health_linux
