// A drive's life, as training and evaluation see it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "libha/core/health/disk_features.hpp"

namespace wardom::predict {

// The values of `reading` held until `until`, in power-on hours.
struct DriveSpan {
  core::DiskReading reading{};
  double until{0};
};

// From and until which power-on hour.
struct HourRange {
  double from{0};
  double until{0};
};

struct DriveHistory {
  std::string serial{};
  std::vector<DriveSpan> spans{};  // oldest first
  bool failed{false};              // at the end of the last span; else nothing is known after it
  // Where its survival proves nothing, since it was spared or taken out. They do not overlap.
  std::vector<HourRange> disregarded{};

  // Lengthens the last span where nothing has changed.
  void add(const DriveSpan& span);
};

// A time in which the model's features of a drive stay the same.
struct Period {
  const core::DiskTrack& track;
  double hours{0};
  bool fatal{false};  // the drive failed at its end
  // Those of its hours that a failure followed within the model's horizon, and those that are known
  // to have been followed by none. Near the end of a history without failure, neither is known.
  double doomed_hours{0};
  double spared_hours{0};
};

// forget_every: so often, in hours, the drive is seen as if for the first time; 0: never.
void for_each_period(const DriveHistory& drive, const std::function<void(const Period&)>& visit,
                     double forget_every = 0);

// By the serial number alone, so a drive stays on its side however the history grows.
std::uint64_t serial_hash(const DriveHistory& drive);
inline bool is_held_out(const DriveHistory& drive, unsigned percent) {
  return serial_hash(drive) % 100 < percent;
}
std::uint64_t mixed_bits(std::uint64_t value);

using DriveSet = std::vector<const DriveHistory*>;

struct DriveSplit {
  DriveSet fit{};
  DriveSet held_out{};
};
DriveSplit split_drives(const std::vector<DriveHistory>& drives, unsigned held_out_percent);
std::size_t failures_in(const DriveSet& drives);
// "100 drives with 3 failures"
std::string drives_text(const DriveSet& drives);

}  // namespace wardom::predict
