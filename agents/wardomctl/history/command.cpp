#include "agents/wardomctl/history/command.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <string_view>

#include "agents/wardomctl/command.hpp"
#include "agents/wardomctl/history/output.hpp"
#include "agents/wardomctl/history/source.hpp"
#include "agents/wardomctl/history/times.hpp"
#include "agents/wardomctl/json_text.hpp"
#include "libha/base/input/text.hpp"

namespace wardom::ctl::past {
namespace {

using health_query::Query;

constexpr std::int64_t kUsualPeriodMs = std::int64_t{7} * 24 * 3600 * 1000;
constexpr std::size_t kEventsForText = 2000;

struct Arguments {
  std::string about;
  std::string series;
  std::string since;
  std::string until;
  std::string step;
  std::string file;
  bool as_csv{false};
  bool as_json{false};
};

Screen this_screen() {
  Screen screen;
  winsize size{};
  const char* columns = std::getenv("COLUMNS");
  if (const long given = columns == nullptr ? 0 : std::strtol(columns, nullptr, 10); given > 0)
    screen.columns = static_cast<int>(std::min<long>(given, health_query::kMaxPoints));
  else if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0)
    screen.columns = std::min<int>(size.ws_col, health_query::kMaxPoints);
  screen.unicode = locale_is_utf8();
  return screen;
}

// "?" for each character of a name that is not ASCII.
std::string in_ascii(std::string text) {
  std::erase_if(text, [](char c) { return (c & 0xc0) == 0x80; });
  std::ranges::replace_if(text, [](char c) { return (c & 0x80) != 0; }, '?');
  return text;
}

std::int64_t time_argument(const char* option, const std::string& text, std::int64_t now_ms) {
  if (const auto at = parse_time(text, now_ms)) return *at;
  throw Refusal{kUsage, std::string(option) + " \"" + input::printable(text) +
                            "\" is no time; give a time ago such as 30m, 12h, 7d, 2w or 1y, or a "
                            "local time such as 18:00, 2026-12-24 or \"2026-12-24 18:00\""};
}

Query query_of(const Arguments& given) {
  for (const auto& name : {given.about, given.series})
    if (name.size() > health_query::kMaxNameBytes || !input::is_utf8(name))
      throw Refusal{kUsage, "\"" + input::printable(name) + "\" is no name; give at most " +
                                std::to_string(health_query::kMaxNameBytes) + " bytes of UTF-8"};
  if (given.about.empty()) throw Refusal{kUsage, "the name is empty; name a host or a guest"};
  const auto now_ms = whole_ms(std::chrono::system_clock::now().time_since_epoch());
  Query query{.about = given.about, .series = given.series};
  query.until_ms = given.until.empty() ? now_ms : time_argument("--until", given.until, now_ms);
  query.since_ms = given.since.empty() ? std::max<std::int64_t>(query.until_ms - kUsualPeriodMs, 0)
                                       : time_argument("--since", given.since, now_ms);
  if (query.since_ms >= query.until_ms)
    throw Refusal{kUsage, "the period from " + local_time(query.since_ms) + " to " +
                              local_time(query.until_ms) + " is empty; give an earlier --since"};
  if (given.step.empty()) return query;
  if (given.series.empty() || !(given.as_csv || given.as_json))
    throw Refusal{kUsage, "--step is for exports; give a SERIES, and --csv or --json"};
  query.step_ms = parse_length(given.step).value_or(0);
  if (query.step_ms == 0)
    throw Refusal{kUsage, "--step \"" + input::printable(given.step) +
                              "\" is no length of time; give one such as 10s, 1m, 1h or 1d"};
  if ((query.until_ms - query.since_ms) / query.step_ms > kMaxExportedPoints)
    throw Refusal{kUsage, "the period has more than " + std::to_string(kMaxExportedPoints) +
                              " steps; give a longer --step or a later --since"};
  return query;
}

// Without --since, a picture begins where the samples do.
SeriesData points_to_draw(Source& source, Query query, bool may_narrow) {
  constexpr std::int64_t kLeastPeriodMs = 60'000;
  auto data = source.points(query);
  while (may_narrow && !data.curve.points.empty()) {
    const auto first_ms =
        std::min(data.curve.points.front().at_s * 1000, query.until_ms - kLeastPeriodMs);
    if (first_ms - query.since_ms < (query.until_ms - query.since_ms) / 20) break;
    query.since_ms = first_ms;
    data = source.points(query);
  }
  return data;
}

std::string output_of(const Arguments& given, Source& source) {
  const auto query = query_of(given);
  if (given.as_csv)
    return given.series.empty() ? listing_csv(query, source.listing(query, kMaxListedEvents))
                                : series_csv(source.points(query));
  if (given.as_json)
    return json_text(
               given.series.empty()
                   ? listing_json(query, source.listing(query, kMaxListedEvents), source.remarks())
                   : series_json(query, source.points(query), source.remarks())) +
           "\n";
  const Paint paint(stdout_takes_colours());
  const auto screen = this_screen();
  const auto text =
      given.series.empty()
          ? listing_text(query, source.listing(query, kEventsForText), paint)
          : series_text(query.about, points_to_draw(source, query, given.since.empty()), screen,
                        paint);
  return screen.unicode ? text : in_ascii(text);
}

int run_history(const std::string& socket, const Arguments& given) {
  Source source(socket, given.file);
  try {
    std::cout << output_of(given, source) << std::flush;
  } catch (const Refusal& refusal) {
    return fail(refusal.exit_code, refusal.message);
  }
  if (given.as_json) return kDone;
  for (const auto& [host, why] : source.remarks().silent)
    fail(kDone, "without the history of " + printable(host) + ": " + printable(why));
  for (const auto& note : source.remarks().notes) fail(kDone, printable(note));
  return kDone;
}

}  // namespace
}  // namespace wardom::ctl::past

namespace wardom::ctl {

void add_history_command(CLI::App& app, const std::string& socket, int& exit_code) {
  const auto given = std::make_shared<past::Arguments>();
  auto* command = app.add_subcommand(
      "history", "Recorded measurements and events of a host or guest, or a chart of one");
  command->add_option("HOST|GUEST", given->about, "Its name")->required();
  command->add_option("SERIES", given->series, "Its name, or a unique part of that");
  command->add_option("--since", given->since, "Such as 12h, 1y or 2026-12-24; default: 7d");
  command->add_option("--until", given->until, "Likewise; default: now");
  command->add_option("--step", given->step, "Between the points of an export, such as 1m");
  command->add_option("--file", given->file, "Read this history file, and ask no daemon");
  add_json_flag<past::ExportedListing, past::ExportedSeries>(*command, given->as_json);
  command->add_flag("--csv", given->as_csv, "A table for spreadsheets")->excludes("--json");
  command->callback(
      [given, &socket, &exit_code] { exit_code = past::run_history(socket, *given); });
}

}  // namespace wardom::ctl
