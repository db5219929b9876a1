#include "libha/features/health/linux/kernel_tables.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>

#include "libha/base/proc/mounts.hpp"
#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {
namespace {

bool has_option(std::string_view options, std::string_view option) {
  const auto all = split(options, ",");
  return std::ranges::contains(all, option);
}

template <class Row>
Rows<Row> parse_rows(std::string_view text,
                     std::optional<Row> (*parse)(const std::vector<std::string_view>&)) {
  Rows<Row> table;
  for (const auto line : split(text, "\n")) {
    if (auto row = parse(split(line)))
      table.rows.push_back(std::move(*row));
    else
      table.bad_lines.push_back(clean(line));
  }
  return table;
}

// proc_pid_mountinfo(5). The source may be empty.
std::optional<Mount> parse_mount(const std::vector<std::string_view>& words) {
  constexpr std::ptrdiff_t kFixedFields = 6;
  if (std::ssize(words) < kFixedFields || !words[4].starts_with('/')) return std::nullopt;
  const auto dash = std::find(words.begin() + kFixedFields, words.end(), "-");
  if (words.end() - dash < 3) return std::nullopt;
  // Since Linux 6.15, ext4 stays "rw" after an error, and adds "emergency_ro".
  const bool stopped =
      has_option(words.back(), "emergency_ro") || has_option(words.back(), "shutdown");
  return Mount{.device_number = std::string(words[2]),
               .point = proc::unescaped(words[4]),
               .type = std::string(dash[1]),
               .source = words.end() - dash > 3 ? proc::unescaped(dash[2]) : "",
               .mounted_read_only = has_option(words[5], "ro"),
               .read_only = stopped || has_option(words.back(), "ro")};
}

std::optional<DiskCounts> parse_disk(const std::vector<std::string_view>& words) {
  constexpr std::size_t kFieldsOfLinux26 = 14;
  if (words.size() < kFieldsOfLinux26) return std::nullopt;
  const auto reads = to_count(words[3]);
  const auto read_ms = to_count(words[6]);
  const auto writes = to_count(words[7]);
  const auto write_ms = to_count(words[10]);
  if (!reads || !read_ms || !writes || !write_ms) return std::nullopt;
  return DiskCounts{std::string(words[2]), *reads + *writes, *read_ms + *write_ms};
}

}  // namespace

Rows<Mount> parse_mountinfo(std::string_view text) { return parse_rows(text, parse_mount); }

bool is_below(std::string_view path, std::string_view directory) {
  return path.starts_with(directory) &&
         (directory == "/" || path.size() == directory.size() || path[directory.size()] == '/');
}

const Mount* mount_of(const std::vector<Mount>& mounts, std::string_view path) {
  const Mount* holder = nullptr;
  for (const auto& mount : mounts)
    if (is_below(path, mount.point) && (!holder || mount.point.size() >= holder->point.size()))
      holder = &mount;
  return holder;
}

std::vector<std::string> parse_swaps(std::string_view text) {
  std::vector<std::string> paths;
  for (const auto line : split(text, "\n"))
    if (line.starts_with('/')) paths.push_back(proc::unescaped(split(line).front()));
  return paths;
}

Rows<DiskCounts> parse_diskstats(std::string_view text) { return parse_rows(text, parse_disk); }

std::optional<CpuTicks> parse_cpu_ticks(std::string_view stat) {
  // user nice system idle iowait irq softirq steal; the guests' time is part of "user".
  constexpr std::size_t kIdle = 4;
  constexpr std::size_t kIoWait = 5;
  constexpr std::size_t kSteal = 8;
  const auto words = split(stat.substr(0, stat.find('\n')));
  if (words.size() <= kSteal || words[0] != "cpu") return std::nullopt;
  CpuTicks ticks;
  for (std::size_t field = 1; field <= kSteal; ++field) {
    const auto count = to_count(words[field]);
    if (!count) return std::nullopt;
    ticks.all += *count;
    if (field != kIdle && field != kIoWait) ticks.busy += *count;
  }
  return ticks;
}

std::optional<double> parse_memory_used(std::string_view meminfo) {
  const auto kib = [meminfo](std::string_view key) {
    const auto words = split(after(meminfo, key, "\n"));
    return words.size() == 2 ? to_count(words[0]) : std::nullopt;
  };
  const auto total = kib("MemTotal:");
  const auto available = kib("MemAvailable:");
  const auto huge = kib("Hugetlb:").value_or(0);
  if (!total || !available || huge >= *total || *available > *total) return std::nullopt;
  const auto ordinary = static_cast<double>(*total - huge);
  return std::max(0.0, 100 * (1 - static_cast<double>(*available) / ordinary));
}

std::optional<double> parse_pressure(std::string_view text) {
  const auto share = after(after(text, "some ", "\n"), "avg60=", " ");
  double percent = 0;
  const auto* end = share.data() + share.size();
  const auto [stop, error] = std::from_chars(share.data(), end, percent);
  if (error != std::errc{} || stop != end || !(percent >= 0 && percent <= 100)) return std::nullopt;
  return percent;
}

std::optional<std::uint64_t> parse_aer(std::string_view text) {
  std::optional<std::uint64_t> total;
  std::uint64_t harmless = 0;
  for (const auto line : split(text, "\n")) {
    const auto words = split(line);
    if (words.empty()) continue;
    const auto count = to_count(words.back());
    if (!count || words.size() < 2) return std::nullopt;
    if (words[0] == "UnsupReq") harmless = *count;
    if (words[0] == "TOTAL_ERR_FATAL") return count;
    if (words[0].starts_with("TOTAL_ERR_")) total = count;
  }
  if (!total) return std::nullopt;
  return *total - std::min(*total, harmless);
}

}  // namespace wardom::health_linux
