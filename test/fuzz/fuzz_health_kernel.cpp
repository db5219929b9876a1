// The kernel's log, and its tables in /proc and /sys.
#include <string_view>

#include "health_sample_checks.hpp"
#include "libha/core/base/check.hpp"
#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/kernel_messages.hpp"
#include "libha/features/health/linux/kernel_tables.hpp"
#include "targets.hpp"

using namespace wardom;
using namespace wardom::health_linux;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  KernelMessages messages;
  for (const auto line : split(text, "\n"))
    if (const auto event = messages.parse(line); event && event.value()) {
      fuzzing::check_one_line(event.value()->part, core::kMaxPartNameBytes);
      fuzzing::check_one_line(event.value()->text, core::kMaxFindingTextBytes);
    }
  const auto mounts = parse_mountinfo(text).rows;
  for (const auto& mount : mounts) WARDOM_CHECK(mount_of(mounts, mount.point) != nullptr);
  for (const auto& path : parse_swaps(text)) WARDOM_CHECK(path.starts_with('/'));
  for (const auto& disk : parse_diskstats(text).rows) WARDOM_CHECK(!disk.name.empty());
  for (const auto percent : {parse_memory_used(text), parse_pressure(text)})
    WARDOM_CHECK(!percent || (*percent >= 0 && *percent <= 100));
  if (parse_cpu_ticks(text)) WARDOM_CHECK(contains(text, "cpu"));
  if (parse_aer(text)) WARDOM_CHECK(contains(text, "TOTAL_ERR_"));
  return 0;
}
