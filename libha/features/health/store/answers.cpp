#include "libha/features/health/store/answers.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/features/health/store/event_table.hpp"
#include "libha/features/health/store/sample_reader.hpp"
#include "libha/features/health/store/sample_tables.hpp"
#include "libha/features/health/store/schema.hpp"
#include "libha/features/health/store/stored_text.hpp"

namespace wardom::health_store {
namespace {

namespace json = boost::json;
using health_query::Query;

constexpr std::size_t kMaxCandidates = 30;
constexpr std::size_t kMaxAnsweredRecordBytes = 16 * 1024;
// A number may be written with more digits once wardomd has parsed it.
constexpr std::size_t kEntrySlackBytes = 50;

struct Subject {
  std::string name{};
  std::string uuid{};             // empty: the host
  std::int64_t id{kHostSubject};  // negative: it has no samples here
  std::int64_t last_seen_s{0};
  std::int64_t interval_ms{0};
};

struct Series {
  std::int64_t id{0};
  std::string name;
  std::string unit;
  std::int64_t interval_ms{0};
  bool gone{false};  // before the period
};

// ---- what is asked about ------------------------------------------------------------------------

std::string host_name(Database& database) {
  return stored_name(database.text("SELECT value FROM facts WHERE name = 'host'"));
}

std::optional<Subject> subject_called(Database& database, const std::string& about) {
  const auto name = stored_name(about);
  if (const auto host = host_name(database); name.empty() || name == host) return Subject{host};
  const auto bits = parse_bits(name);
  const auto uuid = bits ? to_uuid(*bits) : std::string();
  if (auto rows = database.select("SELECT name, uuid, id, last_seen_s, interval_ms FROM guests"
                                  " WHERE uuid = ?1 OR name = ?2"
                                  " ORDER BY uuid = ?1 DESC, last_seen_s DESC, id DESC LIMIT 1",
                                  uuid, name);
      rows.next())
    return Subject{stored_name(rows.bytes(0)), stored_name(rows.bytes(1)),
                   rows.whole(2) < kSubjects ? rows.whole(2) : -1,
                   std::clamp<std::int64_t>(rows.whole(3), 0, health_query::kLastSecond),
                   rows.whole(4)};
  if (bits) return Subject{name, uuid, -1};
  // A guest that has left before samples were taken.
  const auto named = json::serialize(mapping::write(api::AboutGuest{name}));
  const auto migrated = database.text(
      "SELECT guest FROM events WHERE kind = 'migration' AND guest <> '' AND instr(body, ?) > 0"
      " ORDER BY at_ms DESC LIMIT 1",
      named.substr(1, named.size() - 2));  // without its braces
  if (migrated.empty()) return std::nullopt;
  return Subject{name, stored_name(migrated), -1};
}

Period period_of(const Query& query) {
  return {query.since_ms / 1000, (query.until_ms - 1) / 1000};
}

// By name.
std::vector<Series> series_of(Database& database, const Subject& subject, Period period) {
  std::vector<Series> all;
  if (subject.uuid.empty())
    for (auto rows = database.select("SELECT id, name, unit, interval_ms, last_seen_s FROM series");
         rows.next();)
      all.push_back({rows.whole(0), stored_text(rows.bytes(1), health_query::kMaxNameBytes),
                     stored_name(rows.bytes(2)), rows.whole(3),
                     rows.whole(4) < period.first_s - kLastSeenLagSeconds});
  else
    for (const auto& one : kGuestSeries)
      all.push_back({static_cast<std::int64_t>(all.size()), std::string(one.name),
                     std::string(one.unit), subject.interval_ms});
  std::ranges::sort(all, {}, &Series::name);
  return all;
}

// The best fits: the name itself; whole parts of it, between slashes; any piece, in any case.
std::vector<Series> series_called(std::vector<Series> all, const std::string& asked) {
  constexpr int kNoFit = 100;
  const auto piece = input::lower_case(asked);
  const auto misfit = [&](const Series& one) {
    if (one.name == asked) return 0;
    const auto name = "/" + input::lower_case(one.name) + "/";
    if (!name.contains(piece)) return kNoFit;
    return (name.contains("/" + piece + "/") ? 1 : 3) + (one.gone ? 1 : 0);
  };
  int best = kNoFit - 1;
  for (const auto& one : all) best = std::min(best, misfit(one));
  std::erase_if(all, [&](const Series& one) { return misfit(one) > best; });
  return all;
}

// ---- samples ------------------------------------------------------------------------------------

// The step with which the period touches at most so many steps.
std::int64_t step_for(Period period, std::int64_t points, std::int64_t least_s) {
  auto step_s =
      health_query::round_step(std::max(least_s, (period.last_s - period.first_s) / points + 1));
  while (period.last_s / step_s - period.first_s / step_s >= points)
    step_s = health_query::round_step(step_s + 1);
  return step_s;
}

// Appends the entry unless the list is full.
template <class Entry>
bool append_within(std::vector<Entry>& list, std::size_t& bytes, Entry entry) {
  bytes += json::serialize(mapping::write(entry)).size() + kEntrySlackBytes;
  if (bytes > health_query::kMaxListBytes && !list.empty()) return false;
  list.push_back(std::move(entry));
  return true;
}

void answer_series(Database& database, const Subject& subject, const Query& query,
                   api::History& answer) {
  const auto period = period_of(query);
  const auto& tier = tier_for(database, period, step_for(period, 200, 1));
  Frame all;
  if (subject.id >= 0)
    read_frames(database, tier, subject.id, period, [&](std::int64_t, const Frame& frame) {
      for (const auto& entry : frame) add_to_frame(all, entry);
    });
  auto& list = answer.series.emplace<std::vector<api::HistorySeries>>();
  std::size_t bytes = 0;
  bool more = false;
  for (const auto& one : series_of(database, subject, period)) {
    const auto found = std::ranges::lower_bound(all, one.id, {}, &FrameEntry::series);
    if (one.name <= query.after || found == all.end() || found->series != one.id) continue;
    more =
        !append_within(list, bytes, health_query::series_entry(one.name, one.unit, found->summary));
    if (more) break;
  }
  answer.more = more;
}

void answer_points(Database& database, const Subject& subject, const Query& query,
                   api::History& answer) {
  const auto period = period_of(query);
  const auto fitting = series_called(series_of(database, subject, period), query.series);
  if (fitting.size() != 1) {
    auto& names = answer.candidates.emplace();
    for (const auto& one : fitting)
      if (names.size() < kMaxCandidates) names.emplace_back(one.name);
    answer.fitting = std::ssize(fitting);
    return;
  }
  const auto& series = fitting.front();
  auto step_s = step_for(period, query.points, (query.step_ms + 999) / 1000);
  const auto& tier = tier_for(database, period, step_s);
  step_s = std::max(step_s, tier.step_s);
  std::map<std::int64_t, Summary> by_time;
  if (subject.id >= 0)
    read_frames(database, tier, subject.id, period, [&](std::int64_t at_s, const Frame& frame) {
      const auto found = std::ranges::lower_bound(frame, series.id, {}, &FrameEntry::series);
      if (found != frame.end() && found->series == series.id)
        by_time[at_s / step_s * step_s].add(found->summary);
    });
  auto& points = answer.points.emplace();
  for (const auto& [at_s, summary] : by_time)
    points.push_back(health_query::point_entry({at_s, summary}));
  answer.series = series.name;
  answer.unit = series.unit;
  answer.step_ms = step_s * 1000;
  answer.interval_ms = std::clamp<std::int64_t>(series.interval_ms, 0, kDaySeconds * 1000);
}

// ---- events -------------------------------------------------------------------------------------

constexpr const char* kEventColumns =
    "SELECT id, seq, kind, at_ms, ended_ms, ref, body FROM events AS e"
    " WHERE (at_ms, id) < (?3, ?4) AND at_ms < ?2 AND ";
// Of a migration only its newest record.
constexpr const char* kInPeriod =
    "at_ms >= ?1 AND (kind <> 'migration' OR NOT EXISTS (SELECT 1 FROM events"
    " WHERE ref = e.ref AND ref <> '' AND revision > e.revision)) AND ";
constexpr const char* kOfGuest = "guest = ?5 AND guest <> ''";
// All steps of each recovery in which the host has had a part.
constexpr const char* kOfHost =
    "(?5 = 0 OR CASE kind WHEN 'event' THEN host = ?5 WHEN 'recovery' THEN EXISTS (SELECT 1"
    " FROM events WHERE ref = e.ref AND ref <> '' AND host = ?5) ELSE 1 END)";
constexpr const char* kBegunEarlier =
    "kind = 'finding' AND at_ms < ?1 AND (ended_ms IS NULL OR ended_ms >= ?1)";
constexpr const char* kNewestFirst = " ORDER BY at_ms DESC, id DESC";

api::HistoryEvent event_entry(const Rows& row) {
  const auto kind = stored_name(row.bytes(2));
  const auto body = row.bytes(6);
  auto record = record_of(body);
  api::HistoryEvent entry{row.whole(0), row.whole(1), kind, row.whole(3),
                          kind == "unreadable" ? stored_text(body) : event_text(kind, record)};
  if (kind == "finding")
    entry.finding = api::FindingEnd{row.is_null(4) ? std::nullopt : std::optional(row.whole(4))};
  if (kind == "recovery" || kind == "migration") entry.ref = stored_name(row.bytes(5));
  if (kind != "unreadable" && body.size() <= kMaxAnsweredRecordBytes)
    entry.record = std::move(record);
  return entry;
}

void answer_events(Database& database, const Subject& subject, const Query& query,
                   api::History& answer) {
  auto& list = answer.events.emplace();
  std::size_t bytes = 0;
  bool more = false;
  const auto take = [&](const std::string& condition, const auto&... about) {
    for (auto rows = database.select(kEventColumns + condition + kNewestFirst, query.since_ms,
                                     query.until_ms, query.before_ms, query.before_id, about...);
         !more && rows.next();)
      more =
          list.size() == health_query::kMaxEvents || !append_within(list, bytes, event_entry(rows));
  };
  if (subject.uuid.empty()) {
    take(std::string(kInPeriod) + kOfHost,
         database.whole("SELECT value FROM facts WHERE name = 'host_id'"));
    take(kBegunEarlier);
    answer.unreadable_lines =
        database.whole("SELECT entries FROM totals WHERE kind = 'unreadable'");
  } else {
    take(std::string(kInPeriod) + kOfGuest, subject.uuid);
  }
  answer.more = more;
}

}  // namespace

api::History answer_query(Database& database, const Query& query) {
  const auto subject = subject_called(database, query.about);
  api::History answer{.known = subject.has_value(), .file_of = host_name(database)};
  if (!subject) return answer;
  answer.about = subject->name;
  if (!subject->uuid.empty()) {
    answer.uuid = subject->uuid;
    answer.last_seen_ms = subject->last_seen_s * 1000;
  }
  switch (query.show) {
    case health_query::Show::series:
      answer_series(database, *subject, query, answer);
      break;
    case health_query::Show::points:
      answer_points(database, *subject, query, answer);
      break;
    case health_query::Show::events:
      answer_events(database, *subject, query, answer);
      break;
  }
  return answer;
}

Result<api::History> answer_from_file(const std::filesystem::path& file, const Query& query) {
  try {
    auto database = open_for_reading(file);
    return answer_query(database, query);
  } catch (const StoreFailure& failed) {
    return failure(error_of(file, failed));
  }
}

}  // namespace wardom::health_store
