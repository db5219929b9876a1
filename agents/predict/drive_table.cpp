#include "agents/predict/drive_table.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <unordered_map>
#include <utility>

#include "libha/base/input/csv.hpp"
#include "libha/base/input/table_header.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::predict {
namespace {

constexpr double kMaxRawValue = 0x1p64;

// "Serial number" is serial_number, and Backblaze's smart_5_raw is smart_5.
std::string column_key(std::string_view heading) {
  auto key = input::heading_key(heading);
  if (key.starts_with("smart") && key.ends_with("raw")) key.resize(key.size() - 3);
  return key;
}

bool is_table_header(const input::Row& row) {
  return row.cells.size() > 1 && std::ranges::any_of(row.cells, [](const input::Cell& cell) {
           return column_key(cell.text) == "serialnumber";
         });
}

// Goes through the rows. After the first fault, values are empty and there is no further row.
class DriveTable {
 public:
  // `own`: the columns that are needed beside the serial number and the attributes. The first has
  // the hours of the reading.
  DriveTable(const TableText& table, const std::vector<std::string>& own)
      : name_(table.name), reader_(table.text, ',') {
    const std::string expected = "serial_number," + joined(own, ",") + ",smart_5,...";
    const auto headed = input::find_header(table.text, is_table_header);
    if (!headed) {
      fault_ = name_ + (table.text.empty() ? " is empty" : " has no header with serial_number") +
               "; begin it with the line " + expected;
      return;
    }
    reader_ = headed->rows;
    header_ = row_ = headed->header;
    const auto needed = [&](const std::string& name) {
      const auto found = find(name);
      if (!found) refuse("the header has no column " + name + "; it needs " + expected);
      return found.value_or(0);
    };
    serial_ = needed("serial_number");
    for (const auto& name : own) own_.push_back(needed(name));
    for (std::size_t i = 0; i < attributes_.size(); ++i)
      attributes_[i] = find(core::kDiskAttributes[i].metric.name);
    if (attributes_ == decltype(attributes_){})
      refuse("the header has no SMART attribute of the model; it needs " + expected);
  }

  bool next() {
    while (fault_.empty()) {
      auto row = reader_.next();
      if (!row) return false;
      row_ = std::move(*row);
      if (row_.comment || text(serial_) == header_.cells[serial_].text) continue;  // joined files
      if (row_.fault)
        refuse(row_.fault->what);
      else if (row_.width < least_width_ || row_.cells.size() > header_.cells.size())
        refuse("the row has " + std::to_string(row_.width) + " cells and the header " +
               std::to_string(header_.cells.size()) + "; give one for each column, empty or not");
      else if (serial().empty())
        refuse("serial_number is empty; give it in every row");
      else if (input::lower_case(serial()) == "total")
        refuse("this row holds totals and no drive; remove it");
      else
        return true;
    }
    return false;
  }

  const std::string& serial() const { return text(serial_); }

  std::size_t drive() {
    const std::size_t number = drives_.try_emplace(serial(), drives_.size()).first->second;
    if (number >= kMaxTableDrives)
      refuse("there are more than " + std::to_string(kMaxTableDrives) + " drives; give fewer");
    return number;
  }

  core::DiskReading reading() {
    core::DiskReading reading{hours(0)};
    for (std::size_t i = 0; i < attributes_.size(); ++i)
      if (attributes_[i]) reading.values[i] = count(*attributes_[i]);
    return reading;
  }

  double hours(std::size_t own) {
    const auto hours = number(own_[own]);
    if (hours && *hours <= kMaxDriveHours) return *hours;
    refuse_cell(own_[own], "give power-on hours from 0 to 1000000, without thousands separators");
    return 0;
  }

  bool flag(std::size_t own) {
    const auto word = input::lower_case(text(own_[own]));
    const auto value = number(own_[own]);
    if (value == 1 || word == "true" || word == "yes") return true;
    if (value != 0 && word != "false" && word != "no") refuse_cell(own_[own], "give 0 or 1");
    return false;
  }

  void refuse(const std::string& what) {
    if (fault_.empty()) fault_ = name_ + ", line " + std::to_string(row_.line) + ": " + what;
  }
  const std::string& fault() const { return fault_; }

 private:
  std::optional<std::size_t> find(std::string_view name) {
    std::optional<std::size_t> found;
    for (std::size_t column = 0; column < header_.cells.size(); ++column) {
      if (column_key(header_.cells[column].text) != column_key(name)) continue;
      if (found) refuse("the header has " + std::string(name) + " twice; remove one");
      found = column;
      least_width_ = std::max(least_width_, column + 1);
    }
    return found;
  }

  const std::string& text(std::size_t column) const {
    static const std::string kEmpty;
    return column < row_.cells.size() ? row_.cells[column].text : kEmpty;
  }

  // Not "1.200", which is 1200 in many countries.
  std::optional<double> number(std::size_t column) const {
    const std::string& cell = text(column);
    const char* end = cell.data() + cell.size();
    double value = 0;
    const auto parsed = std::from_chars(cell.data() + (cell.starts_with('+') ? 1 : 0), end, value);
    if (parsed.ec != std::errc{} || parsed.ptr != end || !(value >= 0)) return std::nullopt;
    if (value >= 1 && value < 1000 && cell.size() > 4 && end[-4] == '.') return std::nullopt;
    return value;
  }

  std::optional<double> count(std::size_t column) {
    if (text(column).empty()) return std::nullopt;
    const auto value = number(column);
    if (value && *value <= kMaxRawValue && *value == std::floor(*value)) return value;
    const auto word = input::lower_case(text(column));
    for (const char* unreported : {"na", "n/a", "#n/a", "nan", "null", "none", "-"})
      if (word == unreported) return std::nullopt;
    refuse_cell(column,
                "give the raw value as a whole number without thousands separators, or nothing");
    return std::nullopt;
  }

  void refuse_cell(std::size_t column, const std::string& remedy) {
    refuse(input::printable(header_.cells[column].text) + " is \"" +
           input::printable(text(column)) + "\"; " + remedy);
  }

  std::string name_;
  input::CsvReader reader_;
  input::Row header_;
  input::Row row_;
  std::size_t serial_{0};
  std::vector<std::size_t> own_;
  std::array<std::optional<std::size_t>, core::kDiskAttributes.size()> attributes_{};
  std::size_t least_width_{0};
  std::unordered_map<std::string, std::size_t> drives_;
  std::string fault_;
};

}  // namespace

Result<void> for_each_reading(
    const TableText& table,
    const std::function<void(std::size_t drive, const core::DiskReading&)>& visit) {
  DriveTable rows(table, {"hours"});
  while (rows.next()) {
    const auto drive = rows.drive();
    const auto reading = rows.reading();
    if (rows.fault().empty()) visit(drive, reading);
  }
  if (!rows.fault().empty()) return failure(rows.fault());
  return success();
}

Result<std::vector<DriveHistory>> parse_histories(const TableText& table) {
  DriveTable rows(table, {"hours_from", "hours_to", "fails"});
  std::vector<DriveHistory> drives;
  while (rows.next()) {
    const auto number = rows.drive();
    if (number == drives.size()) drives.push_back({rows.serial()});
    DriveHistory& drive = drives[number];
    const DriveSpan span{rows.reading(), rows.hours(1)};
    if (span.until < span.reading.hours)
      rows.refuse("hours_to is less than hours_from; correct one of them");
    if (!drive.spans.empty() && span.reading.hours < drive.spans.back().until)
      rows.refuse("hours_from is less than hours_to in the previous row of drive " +
                  input::printable(drive.serial) +
                  "; sort each drive's rows by hours_from, and remove repeated ones");
    if (drive.failed)
      rows.refuse("drive " + input::printable(drive.serial) +
                  " has failed in an earlier row; remove the rows after its failure");
    drive.failed = rows.flag(2);
    drive.add(span);
  }
  if (!rows.fault().empty()) return failure(rows.fault());
  return drives;
}

}  // namespace wardom::predict
