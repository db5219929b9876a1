// Parsers of the kernel's tables in /proc and /sys. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace wardom::health_linux {

template <class Row>
struct Rows {
  std::vector<Row> rows{};
  std::vector<std::string> bad_lines{};
};

struct Mount {
  std::string device_number{};  // "8:1"
  std::string point{};
  std::string type{};
  std::string source{};
  bool mounted_read_only{false};  // this mount of the file system
  bool read_only{false};          // the file system itself
};
Rows<Mount> parse_mountinfo(std::string_view text);
// Whether the absolute path is the directory or lies below it, by their spelling alone.
bool is_below(std::string_view path, std::string_view directory);
// The mount that holds the path, by its spelling alone. nullptr: none does.
const Mount* mount_of(const std::vector<Mount>& mounts, std::string_view path);

// The files and devices of /proc/swaps.
std::vector<std::string> parse_swaps(std::string_view text);

struct DiskCounts {
  std::string name{};
  std::uint64_t requests{0};  // reads and writes that have completed
  std::uint64_t request_ms{0};
};
Rows<DiskCounts> parse_diskstats(std::string_view text);

struct CpuTicks {
  std::uint64_t busy{0};
  std::uint64_t all{0};
};
std::optional<CpuTicks> parse_cpu_ticks(std::string_view stat);
// In percent of the memory that is not set aside as huge pages.
std::optional<double> parse_memory_used(std::string_view meminfo);
// The share of the last minute in which some task has waited, in percent.
std::optional<double> parse_pressure(std::string_view text);

// The errors in one of a device's files aer_dev_*, without the "unsupported requests" that come of
// probing a sound device.
std::optional<std::uint64_t> parse_aer(std::string_view text);

}  // namespace wardom::health_linux
