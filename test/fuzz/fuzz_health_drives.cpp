// What smartctl and nvme-cli print.
#include <string_view>

#include "health_sample_checks.hpp"
#include "libha/core/base/check.hpp"
#include "libha/features/health/linux/drive_output.hpp"
#include "targets.hpp"

using namespace wardom;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto smartctl = health_linux::parse_smartctl(text).sample;
  fuzzing::check_sample(smartctl);
  WARDOM_CHECK(smartctl.parts.empty() != smartctl.failure.empty());
  fuzzing::check_sample(health_linux::parse_nvme_cli(text).sample);
  if (const auto drives = health_linux::parse_scan(text))
    for (const auto& drive : drives.value()) {
      WARDOM_CHECK(drive.device.starts_with('/'));  // so it is no option
      fuzzing::check_one_line(drive.name, core::kMaxPartNameBytes);
    }
  return 0;
}
