// Drives' readings and histories in CSV. What is accepted has finite features and positive times.
#include <cmath>
#include <string>

#include "agents/predict/drive_table.hpp"
#include "libha/core/base/check.hpp"
#include "targets.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace wardom;
  const predict::TableText table{"table", std::string(reinterpret_cast<const char*>(data), size)};
  core::DiskTrack track;
  const auto read = predict::for_each_reading(table, [&](std::size_t, const auto& reading) {
    track.add(reading);
    for (const float feature : track.features()) WARDOM_CHECK(!std::isinf(feature));
  });
  WARDOM_CHECK(read || read.error().message.starts_with("table"));
  if (const auto drives = predict::parse_histories(table))
    for (const auto& drive : drives.value())
      predict::for_each_period(drive, [](const predict::Period& period) {
        WARDOM_CHECK(period.hours > 0 && period.doomed_hours >= 0 && period.spared_hours >= 0);
      });
  return 0;
}
