#include "agents/predict/site_drives.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "agents/predict/drive_table.hpp"
#include "libha/core/health/disk_model.hpp"

namespace wardom::predict {
namespace {

using health_store::Drive;
using health_store::DriveReading;

constexpr double kHorizonHours = core::kDiskHorizon.count();
constexpr double kVanishedAfterHours = 3 * 24;  // while other drives of its host are read

double hours_between(WallTime from, WallTime to) {
  return std::clamp((static_cast<double>(to.ms) - static_cast<double>(from.ms)) / 3.6e6, 0.0,
                    kMaxDriveHours);
}

std::optional<core::DiskReading> model_reading(const DriveReading& stored) {
  return core::disk_reading_of({.component = core::Component::disk, .measures = stored.measures});
}

bool tell_the_same(const DriveReading& a, const DriveReading& b) {
  const auto values = [](const DriveReading& stored) {
    return model_reading(stored).value_or(core::DiskReading{}).values;
  };
  return a.condition == b.condition && a.host_emptied == b.host_emptied && values(a) == values(b);
}

// A drive that went from host to host ends as the last of them saw it.
std::map<std::string, Drive> joined_by_serial(std::vector<Drive> recorded) {
  std::ranges::stable_sort(recorded, {}, &Drive::last_seen);
  std::map<std::string, Drive> drives;
  for (auto& drive : recorded) {
    Drive& known = drives[drive.serial];
    if (!known.readings.empty()) {
      std::ranges::move(known.readings, std::back_inserter(drive.readings));
      std::ranges::stable_sort(drive.readings, {}, &DriveReading::at);
    }
    known = std::move(drive);
  }
  return drives;
}

// From which reading on it said that it fails; the number of readings if it does not.
std::size_t first_failing(const std::vector<DriveReading>& readings) {
  std::size_t first = readings.size();
  for (std::size_t i = readings.size(); i-- > 0;) {
    const auto condition = readings[i].condition;
    if (condition == core::Condition::ok || condition == core::Condition::warning) break;
    if (condition == core::Condition::failed || condition == core::Condition::predicts_failure)
      first = i;
  }
  return first;
}

// The ranges come in the order of their ends.
void disregard(DriveHistory& history, double from, double until) {
  auto& ranges = history.disregarded;
  if (!ranges.empty() && from <= ranges.back().until)
    ranges.back().until = until;
  else
    ranges.push_back({from, until});
}

bool has_new_damage(const DriveHistory& history) {
  core::DiskTrack track;
  for (const auto& span : history.spans) track.add(span.reading);
  track.add({history.spans.back().until});
  for (std::size_t i = 0; i < core::kDiskAttributes.size(); ++i)
    if (const auto hours = track.hours_since_rise(i);
        core::kDiskAttributes[i].damage && hours && *hours <= kHorizonHours)
      return true;
  return false;
}

// The spans of the first `count` readings, the last of which holds until `end`.
DriveHistory spans_of(const Drive& drive, std::size_t count, WallTime end) {
  DriveHistory history{drive.serial};
  std::optional<core::DiskReading> held;
  const DriveReading* held_since = nullptr;
  double reported_hours = 0;
  const auto close = [&](double hours) {
    const double until = std::min(held->hours + hours, kMaxDriveHours);
    history.add({*held, until});
    if (held_since->host_emptied) disregard(history, held->hours - kHorizonHours, until);
    return until;
  };
  for (std::size_t i = 0; i < count; ++i) {
    const DriveReading& stored = drive.readings[i];
    auto reading = model_reading(stored);
    if (!reading || !(reading->hours >= 0 && reading->hours <= kMaxDriveHours)) continue;
    const double hours = reading->hours - std::exchange(reported_hours, reading->hours);
    // Power-on hours wrap; then the wall clock stands in.
    if (held) reading->hours = close(hours < 0 ? hours_between(held_since->at, stored.at) : hours);
    held = reading;
    held_since = &stored;
  }
  if (held) close(hours_between(held_since->at, end));
  return history;
}

DriveHistory history_of(const Drive& drive) {
  const std::size_t failing = first_failing(drive.readings);
  const bool said_so = failing < drive.readings.size();
  DriveHistory history =
      spans_of(drive, failing, said_so ? drive.readings[failing].at : drive.last_seen);
  if (history.spans.empty()) return history;
  const bool vanished =
      hours_between(drive.last_seen, drive.source_last_read) >= kVanishedAfterHours;
  history.failed = said_so || (vanished && has_new_damage(history));
  const double end = history.spans.back().until;
  if (vanished || drive.host_emptied) disregard(history, end - kHorizonHours, end);
  if (history.failed)
    for (auto& range : history.disregarded)
      range.until = std::min(range.until, end - kHorizonHours);
  return history;
}

}  // namespace

void thin_readings(Drive& drive) {
  std::vector<DriveReading> kept;
  for (auto& reading : drive.readings)
    if (kept.empty() || &reading == &drive.readings.back() || !tell_the_same(kept.back(), reading))
      kept.push_back(std::move(reading));
  drive.readings = std::move(kept);
}

std::vector<DriveHistory> site_histories(std::vector<Drive> recorded) {
  std::vector<DriveHistory> histories;
  for (const auto& [serial, drive] : joined_by_serial(std::move(recorded)))
    if (auto history = history_of(drive); !history.spans.empty())
      histories.push_back(std::move(history));
  return histories;
}

}  // namespace wardom::predict
