#include "agents/wardomctl/history/output.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <charconv>
#include <cstring>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "agents/wardomctl/history/times.hpp"
#include "libha/base/text/csv.hpp"
#include "libha/core/base/step.hpp"

namespace wardom::ctl::past {
namespace {

namespace json = boost::json;
using health_query::field_at;
using health_query::Query;
using health_query::Summary;
using health_query::text_at;
using health_query::whole_at;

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

std::string series_table(json::array series, const Paint& paint) {
  std::ranges::sort(series, [](const json::value& a, const json::value& b) {  // FAN2 before FAN10
    return ::strverscmp(text_at(a, "name").c_str(), text_at(b, "name").c_str()) < 0;
  });
  TextTable table({"SERIES", "MIN", "MEAN", "MAX", "UNIT"});
  for (const auto& one : series) {
    const auto summary = health_query::summary_of_entry(one);
    table.add({{printable(text_at(one, "name"))},
               figure_cell(summary.min),
               figure_cell(summary.mean),
               figure_cell(summary.max),
               {printable(text_at(one, "unit"))}});
  }
  return table.empty() ? "No samples in this period.\n" : table.print(paint);
}

std::string lasting_text(const json::value& finding) {
  if (!field_at(finding, "ended_ms").is_int64()) return " (still so)";
  return " (until " + local_time(whole_at(finding, "ended_ms")) + ")";
}

// A recovery is one line: its verdict, or for a guest its last step, or else its first.
std::vector<std::vector<TextCell>> event_rows(const json::array& events) {
  std::vector<std::vector<TextCell>> rows;
  std::map<std::string, std::pair<std::size_t, bool>> recoveries;  // its row; it has a verdict
  for (const auto& event : events) {
    const auto kind = text_at(event, "kind");
    auto what = text_at(event, "what");
    if (kind == "unreadable") continue;
    if (kind == "finding") what += lasting_text(event);
    if (kind == "recovery") {
      const auto id = text_at(event, "ref");
      const auto step = text_at(field_at(event, "record"), "step");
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
    rows.push_back({{local_time(whole_at(event, "at_ms"))},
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

json::object head_json(const Query& query, const Remarks& remarks) {
  json::array silent;
  for (const auto& [host, why] : remarks.silent)
    silent.push_back(json::object{{"host", host}, {"why", why}});
  return {{"about", query.about},
          {"kind", remarks.uuid.empty() ? "host" : "guest"},
          {"uuid", remarks.uuid.empty() ? json::value() : json::value(remarks.uuid)},
          {"since_ms", query.since_ms},
          {"until_ms", query.until_ms},
          {"silent", std::move(silent)},
          {"notes", json::array(remarks.notes.begin(), remarks.notes.end())}};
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
           csv_cell(text_at(one, "name")) + "," + csv_cell(text_at(one, "unit")) + "," +
           summary_cells(health_query::summary_of_entry(one)) + "\n";
  for (const auto& event : listing.events)
    csv += csv_cell(text_at(event, "kind")) + "," + iso_time(whole_at(event, "at_ms")) + "," +
           (field_at(event, "ended_ms").is_int64() ? iso_time(whole_at(event, "ended_ms")) : "") +
           "," + csv_cell(text_at(event, "ref")) + "," + csv_cell(text_at(event, "what")) +
           ",,,,,\n";
  return csv;
}

json::object series_json(const Query& query, const SeriesData& data, const Remarks& remarks) {
  json::array points;
  for (std::size_t index = 0; index < data.curve.points.size(); ++index) {
    const auto& [at_s, summary] = data.curve.points[index];
    points.push_back(json::object{{"at_ms", at_s * 1000},
                                  {"step_ms", data.steps_ms[index]},
                                  {"min", summary.min},
                                  {"mean", summary.mean},
                                  {"max", summary.max},
                                  {"readings", summary.count}});
  }
  auto result = head_json(query, remarks);
  result["series"] = data.name;
  result["unit"] = data.unit;
  result["points"] = std::move(points);
  return result;
}

json::object listing_json(const Query& query, const Listing& listing, const Remarks& remarks) {
  auto result = head_json(query, remarks);
  result["series"] = listing.series;
  result["events"] = listing.events;
  result["more_events"] = listing.more_events;
  result["unreadable_lines"] = listing.unreadable_lines;
  return result;
}

}  // namespace wardom::ctl::past
