#include "test/bench/balance/trace.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>

#include "libha/base/input/csv.hpp"
#include "libha/base/input/table_header.hpp"
#include "libha/base/input/text.hpp"

namespace wardom::replay {
namespace {

constexpr std::size_t kMostGuests = 5000;
constexpr std::size_t kMostSamples = 20'000'000;  // guests times steps
constexpr std::size_t kMostBridgedSteps = 2;

struct Column {
  std::string_view name;
  std::uint64_t most;
};
enum Field : std::uint8_t {
  kVm,
  kSeconds,
  kCores,
  kCapacity,
  kUsed,
  kMemory,
  kMemoryUsed,
  kRead,
  kWrite,
  kIn,
  kOut,
  kFields
};
constexpr std::array<Column, kFields> kColumns{{{"vm", 0},
                                                {"seconds", 10'000'000'000},
                                                {"cores", 1024},
                                                {"cpu_capacity_mhz", 10'000'000},
                                                {"cpu_used_mhz", 10'000'000},
                                                {"memory_mib", 16'777'216},
                                                {"memory_used_mib", 16'777'216},
                                                {"disk_read_kbs", 1'000'000'000},
                                                {"disk_write_kbs", 1'000'000'000},
                                                {"net_in_kbs", 1'000'000'000},
                                                {"net_out_kbs", 1'000'000'000}}};

using Places = std::array<std::size_t, kFields>;  // of each field in a row
using Values = std::array<double, kFields>;

struct Reading {
  double seconds{0};
  Sample sample{};
};

struct GuestRows {
  TraceGuest guest{};
  std::vector<Reading> readings{};
};

struct Moment {
  double seconds{0};
  unsigned line{0};
};

struct TraceRows {
  std::map<std::string, GuestRows> guests{};
  Moment first{};
  Moment last{};
  double core_mhz{0};
};

std::string at_line(unsigned line) { return ", line " + std::to_string(line) + ": "; }

std::string header_remedy() {
  std::string names;
  for (const auto& column : kColumns) names.append(names.empty() ? "" : ",").append(column.name);
  return "a trace has the columns " + names;
}

std::optional<std::size_t> field_of(const input::Cell& heading) {
  const auto key = input::heading_key(heading.text);
  for (std::size_t field = 0; field < kFields; ++field)
    if (key == input::heading_key(kColumns[field].name)) return field;
  return std::nullopt;
}

bool is_trace_header(const input::Row& row) {
  return std::ranges::count_if(row.cells,
                               [](const auto& cell) { return field_of(cell).has_value(); }) > 1;
}

Result<Places> places_of(const input::Row& header) {
  const auto refusal = [&](const std::string& what) {
    return failure(at_line(header.line) + "the header has " + what + "; " + header_remedy());
  };
  const std::size_t nowhere = header.cells.size();
  Places places{};
  places.fill(nowhere);
  for (std::size_t place = 0; place < header.cells.size(); ++place) {
    const auto& heading = header.cells[place];
    if (heading.text.empty()) continue;  // a spreadsheet's margin, or numbers of rows
    const auto field = field_of(heading);
    if (!field) return refusal("the unknown column \"" + input::printable(heading.text) + "\"");
    if (places[*field] != nowhere) return refusal(input::printable(heading.text) + " twice");
    places[*field] = place;
  }
  for (std::size_t field = 0; field < kFields; ++field)
    if (places[field] == nowhere) return refusal("no column " + std::string(kColumns[field].name));
  return places;
}

// Not "1.200", which is 1200 in many countries.
std::optional<double> number_in(const std::string& cell) {
  const char* end = cell.data() + cell.size();
  double value = 0;
  const auto parsed = std::from_chars(cell.data() + (cell.starts_with('+') ? 1 : 0), end, value);
  if (parsed.ec != std::errc{} || parsed.ptr != end || !(value >= 0)) return std::nullopt;
  if (value >= 1 && value < 1000 && cell.size() > 4 && end[-4] == '.') return std::nullopt;
  return value;
}

Result<Values> values_of(const input::Row& row, const Places& places) {
  Values values{};
  for (std::size_t field = kSeconds; field < kFields; ++field) {
    const auto& cell = row.cells[places[field]].text;
    const auto value = number_in(cell);
    if (!value || *value > static_cast<double>(kColumns[field].most))
      return failure(at_line(row.line) + std::string(kColumns[field].name) + " is \"" +
                     input::printable(cell) + "\"; give a number from 0 to " +
                     std::to_string(kColumns[field].most) +
                     " without a unit or thousands separators, and with a decimal point if any "
                     "(1.2 or 1200, not 1.200)");
    values[field] = *value;
  }
  return values;
}

void add_row(TraceRows& rows, const std::string& name, const Values& values, unsigned line) {
  const Moment moment{values[kSeconds], line};
  if (rows.guests.empty() || moment.seconds < rows.first.seconds) rows.first = moment;
  if (rows.guests.empty() || moment.seconds > rows.last.seconds) rows.last = moment;
  auto& [guest, readings] = rows.guests[name];
  readings.push_back({moment.seconds});
  if (values[kCores] < 1 || values[kCapacity] < 1 || values[kMemory] < 1) return;
  readings.back().sample = {true, static_cast<float>(values[kUsed]),
                            static_cast<float>(std::min(values[kMemoryUsed], values[kMemory])),
                            static_cast<float>(values[kRead] + values[kWrite]),
                            static_cast<float>(values[kIn] + values[kOut])};
  guest.vcpus = std::max(guest.vcpus, static_cast<std::uint32_t>(values[kCores]));
  guest.memory_mib = std::max(guest.memory_mib, static_cast<std::uint64_t>(values[kMemory]));
  rows.core_mhz = std::max(rows.core_mhz, values[kCapacity] / values[kCores]);
}

// Errors follow the file's name.
Result<TraceRows> rows_of(std::string_view text) {
  auto table = input::find_header(text, is_trace_header);
  if (!table) return failure(at_line(1) + "there is no header of a trace; " + header_remedy());
  const auto found = places_of(table->header);
  if (!found) return failure(found.error().message);
  const Places& places = found.value();
  const std::size_t width = table->header.cells.size();
  TraceRows rows;
  while (auto row = table->rows.next()) {
    if (row->comment) continue;
    if (row->fault) return failure(at_line(row->line) + row->fault->what);
    if (row->width < width || row->cells.size() > width)
      return failure(at_line(row->line) + "the row has " + std::to_string(row->width) +
                     " cells and the header " + std::to_string(width) +
                     "; give one for each column");
    row->cells.resize(width);
    const auto& name = row->cells[places[kVm]].text;
    if (name.empty()) return failure(at_line(row->line) + "vm is empty; give it in every row");
    if (input::lower_case(name) == "total")
      return failure(at_line(row->line) + "this row holds totals and no VM; remove it");
    const auto values = values_of(*row, places);
    if (!values && is_trace_header(*row) && field_of(row->cells[places[kVm]]) == kVm)
      continue;  // joined files
    if (!values) return failure(values.error().message);
    add_row(rows, name, values.value(), row->line);
    if (rows.guests.size() > kMostGuests)
      return failure(at_line(row->line) + "there are more than " + std::to_string(kMostGuests) +
                     " VMs; give fewer");
  }
  if (rows.guests.empty())
    return failure(at_line(table->header.line) + "no row follows the header; give the samples");
  return rows;
}

std::size_t step_of(double seconds, double first) {
  return static_cast<std::size_t>(std::llround((seconds - first) / kStepSeconds));
}

std::vector<Sample> samples_of(const std::vector<Reading>& readings, double first,
                               std::size_t steps) {
  std::vector<Sample> samples(steps);
  std::vector<bool> given(steps);
  std::vector<float> counts(steps);
  for (const auto& [seconds, sample] : readings) {
    const auto step = step_of(seconds, first);
    if (step >= steps) continue;
    given[step] = true;
    if (!sample.runs) continue;
    samples[step].runs = true;
    ++counts[step];
    for (const auto figure : {&Sample::cpu_mhz, &Sample::memory_used_mib,
                              &Sample::disk_kib_per_second, &Sample::network_kib_per_second})
      samples[step].*figure += (sample.*figure - samples[step].*figure) / counts[step];
  }
  for (std::size_t step = 1, missing = 0; step < steps; ++step) {
    missing = given[step] ? 0 : missing + 1;
    if (missing > 0 && missing <= kMostBridgedSteps) samples[step] = samples[step - 1];
  }
  return samples;
}

// Guests would seem to stop after most of their samples.
bool too_coarse(const TraceRows& rows) {
  std::size_t bridged = 0;
  std::size_t open = 0;
  for (const auto& [name, each] : rows.guests) {
    std::vector<std::size_t> steps;
    steps.reserve(each.readings.size());
    for (const auto& reading : each.readings)
      steps.push_back(step_of(reading.seconds, rows.first.seconds));
    std::ranges::sort(steps);
    for (std::size_t i = 1; i < steps.size(); ++i)
      if (const auto gap = steps[i] - steps[i - 1]; gap > 0)
        ++(gap <= kMostBridgedSteps + 1 ? bridged : open);
  }
  return open > bridged;
}

Result<Trace> trace_of(const TraceRows& rows, std::size_t most_steps) {
  if (too_coarse(rows))
    return failure(
        ": most samples are over 15 minutes apart; give one for each VM about every "
        "five minutes, with the time in seconds");
  Trace trace;
  trace.core_mhz = rows.core_mhz;
  trace.steps = std::min(most_steps, step_of(rows.last.seconds, rows.first.seconds) + 1);
  if (trace.steps * rows.guests.size() > kMostSamples)
    return failure(at_line(rows.last.line) + "this is " +
                   std::to_string(step_of(rows.last.seconds, rows.first.seconds) / kStepsPerDay) +
                   " days after line " + std::to_string(rows.first.line) + ", and at most " +
                   std::to_string(kMostSamples) +
                   " samples of five minutes are replayed; check `seconds`, or give --days");
  for (const auto& [name, each] : rows.guests) {
    auto guest = each.guest;
    guest.name = name;
    guest.samples = samples_of(each.readings, rows.first.seconds, trace.steps);
    if (std::ranges::any_of(guest.samples, &Sample::runs)) trace.guests.push_back(std::move(guest));
  }
  if (trace.guests.empty())
    return failure(": no VM runs; give rows with cores, cpu_capacity_mhz and memory_mib above 0");
  return trace;
}

}  // namespace

Result<Trace> parse_trace(const predict::TableText& table, std::size_t most_steps) {
  const auto rows = rows_of(table.text);
  if (!rows) return failure(table.name + rows.error().message);
  auto trace = trace_of(rows.value(), most_steps);
  if (!trace) return failure(table.name + trace.error().message);
  return trace;
}

}  // namespace wardom::replay
