#include "libha/features/health/store/drive_table.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <cmath>
#include <string_view>
#include <utility>

#include "libha/features/health/store/event_table.hpp"
#include "libha/features/health/store/frame.hpp"
#include "libha/features/health/store/stored_text.hpp"

namespace wardom::health_store {
namespace {

namespace json = boost::json;

// In the order of core::Condition.
constexpr std::array<std::string_view, 7> kConditions{
    "unknown", "ok", "warning", "predicts_failure", "failed", "no_feed", "absent"};

std::string measures_json(const core::Part& part) {
  constexpr double kLargestWhole = 9e18;
  json::object measures;
  for (const auto& [metric, value, limits] : part.measures)
    if (value == std::floor(value) && std::abs(value) < kLargestWhole)
      measures[metric.name] = static_cast<std::int64_t>(value);
    else if (std::isfinite(value))
      measures[metric.name] = value;
  return json::serialize(measures);
}

// Without what changes in any drive from hour to hour.
json::value lasting_measures(std::string_view text) {
  auto measures = record_of(text);
  if (auto* fields = measures.if_object()) {
    fields->erase(core::metric::kTemperature.name);
    fields->erase(core::metric::kPowerOnHours.name);
  }
  return measures;
}

DriveReading drive_reading_of(const Rows& row) {
  DriveReading reading{
      .at = {row.whole(0)}, .says = row.text(2), .host_emptied = row.whole(3) != 0};
  if (const auto* found = std::ranges::find(kConditions, row.bytes(1)); found != kConditions.end())
    reading.condition = static_cast<core::Condition>(found - kConditions.begin());
  const auto measures = record_of(row.bytes(4));
  if (!measures.is_object()) return reading;
  for (const auto& one : measures.get_object())
    if (const auto* metric = core::metric_called(one.key());
        metric != nullptr && one.value().is_number())
      reading.measures.push_back({*metric, one.value().to_number<double>()});
  return reading;
}

}  // namespace

bool is_drive(const core::Part& part) {
  return part.component == core::Component::disk && !part.serial.empty() &&
         !std::ranges::contains(part.measures, core::metric::kRequests, &core::Measure::metric);
}

void add_sighting(Database& database, const DriveSighting& sighting) {
  const auto& part = sighting.part;
  const auto serial = stored_name(part.serial);
  const std::int64_t emptied = sighting.host_emptied ? 1 : 0;
  database.run(
      "INSERT INTO drives VALUES(?1, ?2, ?3, ?4, ?4, ?5) ON CONFLICT(serial) DO UPDATE SET"
      " model = iif(?2 = '', model, ?2), name = ?3, last_seen_ms = ?4, host_emptied = ?5",
      serial, stored_name(part.model), stored_name(part.name), sighting.at.ms, emptied);
  if (part.measures.empty() && part.condition == core::Condition::unknown) return;  // it sleeps
  const auto condition = kConditions.at(static_cast<std::size_t>(part.condition));
  const auto says = stored_text(part.says);
  const auto measures = measures_json(part);
  constexpr auto kDayMs = kDaySeconds * 1000;
  if (auto last = database.select("SELECT at_ms, condition, says, host_emptied, measures"
                                  " FROM drive_readings WHERE serial = ? ORDER BY seq DESC LIMIT 1",
                                  serial);
      last.next() && last.whole(0) / kDayMs == sighting.at.ms / kDayMs &&
      last.bytes(1) == condition && last.bytes(2) == says && last.whole(3) == emptied &&
      lasting_measures(last.bytes(4)) == lasting_measures(measures))
    return;
  database.run("INSERT INTO drive_readings VALUES(NULL, ?, ?, ?, ?, ?, ?)", serial, sighting.at.ms,
               condition, says, emptied, measures);
}

bool forget_drive_readings(Database& database) {
  const auto serial = database.text(
      "SELECT serial FROM drive_readings GROUP BY serial ORDER BY count(*) DESC, min(seq) LIMIT 1");
  const auto removed = database.run(
      "DELETE FROM drive_readings WHERE seq IN"
      " (SELECT seq FROM drive_readings WHERE serial = ? ORDER BY seq LIMIT 100)",
      serial);
  database.run(
      "DELETE FROM drives WHERE serial = ?1"
      " AND NOT EXISTS (SELECT 1 FROM drive_readings WHERE serial = ?1)",
      serial);
  return removed > 0;
}

std::vector<Drive> stored_drives(Database& database, const std::string& serial) {
  const WallTime last_read{database.whole("SELECT max(last_seen_ms) FROM drives")};
  std::vector<Drive> drives;
  for (auto rows = database.select("SELECT * FROM drives WHERE ?1 IN ('', serial) ORDER BY serial",
                                   stored_name(serial));
       rows.next();) {
    Drive drive{rows.text(0),    rows.text(1), rows.text(2),      {rows.whole(3)},
                {rows.whole(4)}, last_read,    rows.whole(5) != 0};
    for (auto readings = database.select("SELECT at_ms, condition, says, host_emptied, measures"
                                         " FROM drive_readings WHERE serial = ? ORDER BY seq",
                                         drive.serial);
         readings.next();)
      drive.readings.push_back(drive_reading_of(readings));
    drives.push_back(std::move(drive));
  }
  return drives;
}

}  // namespace wardom::health_store
