#include "agents/wardomctl/history/output.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "agents/wardomctl/history/times.hpp"
#include "libha/base/text/csv.hpp"
#include "libha/core/base/step.hpp"
#include "libha/features/health/store/event_table.hpp"

namespace wardom::ctl::past {
namespace {

using health_query::Query;
using health_query::Summary;

constexpr std::size_t kShownEvents = 50;
constexpr std::size_t kShortIdBytes = 8;

// ---- text ---------------------------------------------------------------------------------------

std::string period_text(std::int64_t since_ms, std::int64_t until_ms) {
  constexpr std::int64_t kWithSecondsBelowMs = 3'600'000;
  const char* format = until_ms - since_ms < kWithSecondsBelowMs ? "%F %T" : "%F %R";
  return local_time(since_ms, format) + " to " + local_time(until_ms, format) +
         local_time(until_ms, " %Z");
}

TextCell figure_cell(double value) { return {short_number(value), Colour::none, true}; }

std::string series_table(std::vector<api::HistorySeries> series, const Paint& paint) {
  std::ranges::sort(series, [](const auto& a, const auto& b) {  // FAN2 before FAN10
    return ::strverscmp(a.name.c_str(), b.name.c_str()) < 0;
  });
  TextTable table({"SERIES", "MIN", "MEAN", "MAX", "UNIT"});
  for (const auto& one : series) {
    const auto summary = health_query::summary_of_entry(one);
    table.add({{printable(one.name)},
               figure_cell(summary.min),
               figure_cell(summary.mean),
               figure_cell(summary.max),
               {printable(one.unit)}});
  }
  return table.empty() ? "No samples in this period.\n" : table.print(paint);
}

std::string lasting_text(const api::FindingEnd& finding) {
  return finding.ended_ms ? " (until " + local_time(*finding.ended_ms) + ")" : " (still so)";
}

// A recovery is one line: its verdict, or for a guest its last step, or else its first.
std::vector<std::vector<TextCell>> event_rows(const std::vector<api::HistoryEvent>& events) {
  std::vector<std::vector<TextCell>> rows;
  std::map<std::string, std::pair<std::size_t, bool>> recoveries;  // its row; it has a verdict
  for (const auto& event : events) {
    const auto& kind = event.kind;
    auto what = event.what;
    if (kind == "unreadable") continue;
    if (event.finding) what += lasting_text(*event.finding);
    if (kind == "recovery") {
      const auto& id = event.ref;
      const auto step = health_store::facts_in(event.record).step;
      what += " (wardomctl timeline " + id.substr(0, kShortIdBytes) + ")";
      const bool proves = core::names_proof(step);
      const auto [known, is_new] = recoveries.try_emplace(id, rows.size(), proves);
      auto& [row, has_verdict] = known->second;
      if (!is_new) {
        if (!has_verdict && (proves || step == "running" || step == "unplaced"))
          rows[row].back().text = printable(what);
        has_verdict = has_verdict || proves;
        continue;
      }
    }
    const bool alarming = kind == "finding" || kind == "fault";
    rows.push_back({{local_time(event.at_ms)},
                    {printable(kind), alarming ? Colour::warning : Colour::none},
                    {printable(what)}});
  }
  return rows;
}

std::string event_table(const Listing& listing, const Paint& paint) {
  auto rows = event_rows(listing.events);
  const auto left_out = rows.size() - std::min(rows.size(), kShownEvents);
  TextTable table({"TIME", "KIND", "WHAT"});
  for (auto row = left_out; row < rows.size(); ++row) table.add(std::move(rows[row]));
  auto text = table.empty() ? "No findings, actions, recoveries or migrations in this period.\n"
                            : table.print(paint);
  if (left_out > 0 || listing.more_events)
    text += "Older events are left out; --until, --csv and --json show them.\n";
  if (listing.unreadable_lines > 0)
    text += "Lines of wardomd's records that could not be read: " +
            std::to_string(listing.unreadable_lines) + "; --csv and --json show them.\n";
  return text;
}

// ---- CSV ----------------------------------------------------------------------------------------

std::string summary_cells(const Summary& summary) {
  std::string cells;
  for (const double value : {summary.min, summary.mean, summary.max}) {
    std::array<char, 128> digits{};
    auto* end =
        std::to_chars(digits.data(), digits.data() + digits.size(), value, std::chars_format::fixed)
            .ptr;
    cells.append(digits.data(), end).append(",");
  }
  return cells + std::to_string(summary.count);
}

// ---- JSON ---------------------------------------------------------------------------------------

ExportHead export_head(const Query& query, const Remarks& remarks) {
  ExportHead head{
      query.about, remarks.uuid.empty() ? "host" : "guest",     {}, query.since_ms, query.until_ms,
      {},          {remarks.notes.begin(), remarks.notes.end()}};
  if (!remarks.uuid.empty()) head.uuid = remarks.uuid;
  for (const auto& [host, why] : remarks.silent) head.silent.push_back({host, why});
  return head;
}

}  // namespace

std::string series_text(const std::string& about, const SeriesData& data, Screen screen,
                        const Paint& paint) {
  const auto& curve = data.curve;
  const auto unit = data.unit.empty() ? "" : " " + printable(data.unit);
  const auto head = paint(Colour::strong, printable(about + ": " + data.name)) +
                    (unit.empty() ? "" : ", in" + unit) + "\n" +
                    period_text(curve.since_ms, curve.until_ms) + "\n\n";
  if (curve.points.empty()) return head + "No samples in this period; --since reaches further.\n";
  Summary all;
  for (const auto& point : curve.points) all.add(point.summary);
  return head + draw_chart(curve, screen, paint) + "min " + short_number(all.min) + ", mean " +
         short_number(all.mean) + ", max " + short_number(all.max) + unit +
         (curve.step_ms > curve.interval_ms ? "; in steps of " + step_text(curve.step_ms) : "") +
         "\n";
}

std::string listing_text(const Query& query, const Listing& listing, const Paint& paint) {
  return paint(Colour::strong, printable(query.about)) + ", " +
         period_text(query.since_ms, query.until_ms) + "\n\n" +
         series_table(listing.series, paint) + "\n" + event_table(listing, paint);
}

std::string series_csv(const SeriesData& data) {
  std::string csv = "time,seconds,series,unit,min,mean,max,readings\n";
  const auto names = "," + csv_cell(data.name) + "," + csv_cell(data.unit) + ",";
  for (std::size_t index = 0; index < data.curve.points.size(); ++index) {
    const auto& point = data.curve.points[index];
    csv += iso_time(point.at_s * 1000) + "," + std::to_string(data.steps_ms[index] / 1000) + names +
           summary_cells(point.summary) + "\n";
  }
  return csv;
}

std::string listing_csv(const Query& query, const Listing& listing) {
  std::string csv = "kind,time,until,id,what,unit,min,mean,max,readings\n";
  for (const auto& one : listing.series)
    csv += "series," + iso_time(query.since_ms) + "," + iso_time(query.until_ms) + ",," +
           csv_cell(one.name) + "," + csv_cell(one.unit) + "," +
           summary_cells(health_query::summary_of_entry(one)) + "\n";
  for (const auto& event : listing.events)
    csv += csv_cell(event.kind) + "," + iso_time(event.at_ms) + "," +
           (event.finding && event.finding->ended_ms ? iso_time(*event.finding->ended_ms) : "") +
           "," + csv_cell(event.ref) + "," + csv_cell(event.what) + ",,,,,\n";
  return csv;
}

boost::json::object series_json(const Query& query, const SeriesData& data,
                                const Remarks& remarks) {
  ExportedSeries result{export_head(query, remarks), data.name, data.unit};
  for (std::size_t index = 0; index < data.curve.points.size(); ++index) {
    const auto& [at_s, summary] = data.curve.points[index];
    result.points.push_back(
        {at_s * 1000, data.steps_ms[index], summary.min, summary.mean, summary.max, summary.count});
  }
  return mapping::write_object(result);
}

boost::json::object listing_json(const Query& query, const Listing& listing,
                                 const Remarks& remarks) {
  return mapping::write_object(ExportedListing{export_head(query, remarks), listing});
}

}  // namespace wardom::ctl::past
