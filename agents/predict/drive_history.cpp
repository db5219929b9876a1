#include "agents/predict/drive_history.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "libha/core/base/digest.hpp"
#include "libha/core/health/disk_model.hpp"

namespace wardom::predict {
namespace {

// A span counts for an hour at least, so that each failure has some time before it.
double hours_of(const DriveSpan& span) { return std::max(1.0, span.until - span.reading.hours); }

double regarded_hours(const DriveHistory& drive, double from, double length) {
  double hours = length;
  for (const auto& range : drive.disregarded)
    hours -= std::max(0.0, std::min(from + length, range.until) - std::max(from, range.from));
  return std::max(0.0, hours);
}

double step_after(double hours) {
  const auto* next = std::ranges::upper_bound(core::kDiskSteps, hours);
  return next == core::kDiskSteps.end() ? hours + core::kDiskSteps.back() : *next;
}

}  // namespace

void DriveHistory::add(const DriveSpan& span) {
  if (!spans.empty() && spans.back().until == span.reading.hours &&
      spans.back().reading.values == span.reading.values)
    spans.back().until = span.until;
  else
    spans.push_back(span);
}

void for_each_period(const DriveHistory& drive, const std::function<void(const Period&)>& visit,
                     double forget_every) {
  const auto horizon = static_cast<double>(core::kDiskHorizon.count());
  double left = 0;
  for (const auto& span : drive.spans) left += hours_of(span);
  core::DiskTrack track;
  // Hours until it is forgotten: first at a time that has nothing to do with its state.
  double known_for = std::numeric_limits<double>::infinity();
  if (forget_every > 0)
    known_for = std::fmod(static_cast<double>(mixed_bits(serial_hash(drive)) >> 32), forget_every);
  for (const auto& span : drive.spans) {
    core::DiskReading reading = span.reading;
    const double length = hours_of(span);
    for (double from = 0, unchanged = 0; from < length;) {
      if (known_for <= 0) {
        track = {};
        known_for = forget_every;
        unchanged = 0;
      }
      reading.hours = span.reading.hours + from;
      track.add(reading);
      const double step = std::min(step_after(unchanged) - unchanged, known_for);
      const double to = std::min(from + step, length);
      known_for -= to < length ? step : to - from;
      unchanged = step_after(unchanged);
      const double hours = regarded_hours(drive, reading.hours, to - from);
      const double spared =
          regarded_hours(drive, reading.hours, std::clamp(left - horizon, 0.0, to - from));
      const bool fatal = drive.failed && &span == &drive.spans.back() && to == length;
      if (hours > 0) visit({track, hours, fatal, drive.failed ? hours - spared : 0, spared});
      left -= to - from;
      from = to;
    }
  }
}

// The finaliser of SplitMix64.
std::uint64_t mixed_bits(std::uint64_t value) {
  value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9ULL;
  value = (value ^ (value >> 27)) * 0x94d049bb133111ebULL;
  return value ^ (value >> 31);
}

std::uint64_t serial_hash(const DriveHistory& drive) {
  Digest digest;
  for (const char c : drive.serial) digest.byte(static_cast<unsigned char>(c));
  return mixed_bits(digest.value());
}

DriveSplit split_drives(const std::vector<DriveHistory>& drives, unsigned held_out_percent) {
  DriveSplit split;
  for (const auto& drive : drives)
    (is_held_out(drive, held_out_percent) ? split.held_out : split.fit).push_back(&drive);
  return split;
}

std::size_t failures_in(const DriveSet& drives) {
  return std::ranges::count(drives, true, &DriveHistory::failed);
}

std::string drives_text(const DriveSet& drives) {
  const auto failures = failures_in(drives);
  return std::to_string(drives.size()) + (drives.size() == 1 ? " drive" : " drives") + " with " +
         std::to_string(failures) + (failures == 1 ? " failure" : " failures");
}

}  // namespace wardom::predict
