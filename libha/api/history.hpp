// Recorded measurements and events of a host or guest, page by page (docs/internals/history.md).
#pragma once

#include <tuple>

#include "libha/api/command.hpp"

namespace wardom::health_query {

// With these, one host's answer fits into a relayed reply.
inline constexpr std::int64_t kMaxPoints = 500;
inline constexpr std::size_t kMaxEvents = 200;
inline constexpr std::size_t kMaxListBytes = std::size_t{40} * 1024;

inline constexpr std::size_t kMaxNameBytes = 256;
// Times are from 1970 to this, in the year 3058.
inline constexpr std::int64_t kLastSecond = (std::int64_t{1} << 35) - 1;

enum class Show : std::uint8_t { series, points, events };

struct Query {
  Show show{Show::series};
  std::string about{};  // a host, or a guest's name or UUID; empty: the host that answers
  std::int64_t since_ms{0};
  std::int64_t until_ms{0};

  std::string series{};             // points: its name, or a unique part of that
  std::int64_t points{kMaxPoints};  // points: at most so many
  std::int64_t step_ms{0};          // points: at least so far apart

  // The next page of a list: series after this name, or events before this time and id.
  std::string after{};
  std::int64_t before_ms{std::numeric_limits<std::int64_t>::max()};
  std::int64_t before_id{0};
};
BOOST_DESCRIBE_ENUM(Show, series, points, events)
BOOST_DESCRIBE_STRUCT(Query, (),
                      (show, about, since_ms, until_ms, series, points, step_ms, after, before_ms,
                       before_id))
inline void json_keys(mapping::Keys<Query>& keys) {
  keys.may_lack()
      .require(&Query::show)
      .limit({0, kMaxNameBytes}, &Query::about, &Query::series, &Query::after)
      .limit({0, kLastSecond * 1000}, &Query::since_ms, &Query::until_ms, &Query::step_ms)
      .limit({2, kMaxPoints}, &Query::points)
      .limit({.least = 0}, &Query::before_ms, &Query::before_id);
}

}  // namespace wardom::health_query

namespace wardom::api {

struct HistorySeries {
  std::string name{};
  std::string unit{};
  double min{0};
  double mean{0};
  double max{0};
  std::int64_t readings{0};
};
BOOST_DESCRIBE_STRUCT(HistorySeries, (), (name, unit, min, mean, max, readings))

// Seconds since 1970, min, mean, max, readings.
using HistoryPoint = std::vector<std::variant<std::int64_t, double>>;

struct FindingEnd {
  std::optional<std::int64_t> ended_ms{};  // none: it lasts
};
BOOST_DESCRIBE_STRUCT(FindingEnd, (), (ended_ms))

struct HistoryEvent {
  std::int64_t id{0};  // this and `seq` order the pages; wardomctl leaves them out
  std::int64_t seq{0};
  std::string kind{};
  std::int64_t at_ms{0};
  std::string what{};
  std::optional<FindingEnd> finding{};
  std::string ref{};            // the id of a recovery or migration
  boost::json::value record{};  // as it was stored, unless it is unreadable or very large
};
BOOST_DESCRIBE_STRUCT(HistoryEvent, (), (id, seq, kind, at_ms, what, finding, ref, record))
inline void json_keys(mapping::Keys<HistoryEvent>& keys) {
  keys.omit_default()
      .require(&HistoryEvent::kind, &HistoryEvent::at_ms, &HistoryEvent::what)
      .flatten(&HistoryEvent::finding);
}

struct MissingHistory {
  std::string host{};
  std::string why{};
  bool here{false};  // it is the host that was asked
};
BOOST_DESCRIBE_STRUCT(MissingHistory, (), (host, why, here))

struct History {
  bool known{false};
  std::optional<std::string> file_of{};  // the host that answers
  std::optional<std::string> about{};
  std::string uuid{};  // empty: it is about a host
  std::optional<std::int64_t> last_seen_ms{};
  // The name of the series of `points`, or the list of all.
  std::variant<std::string, std::vector<HistorySeries>> series{};
  std::optional<std::string> unit{};
  std::int64_t step_ms{0};
  std::optional<std::int64_t> interval_ms{};
  std::optional<std::vector<HistoryPoint>> points{};
  // Where no single series fits: some that do, and how many.
  std::optional<std::vector<std::string>> candidates{};
  std::optional<std::int64_t> fitting{};
  std::optional<std::int64_t> unreadable_lines{};
  std::optional<std::vector<HistoryEvent>> events{};  // the newest first
  std::optional<bool> more{};                         // series or events, on the next page
  std::optional<std::vector<std::string>> troubles{};
  // wardomd adds these: the hosts without an answer, and the `about` that it has asked them.
  std::optional<std::vector<MissingHistory>> silent{};
  std::optional<std::string> asked{};
};
BOOST_DESCRIBE_STRUCT(History, (),
                      (known, file_of, about, uuid, last_seen_ms, series, unit, step_ms,
                       interval_ms, points, candidates, fitting, unreadable_lines, events, more,
                       troubles, silent, asked))
inline void json_keys(mapping::Keys<History>& keys) {
  keys.omit_default().require(&History::known);
}

struct GetHistory : Command<health_query::Query, History> {
  static constexpr std::string_view kName = "history";
};
struct GetHistoryHere : Command<health_query::Query, History> {
  static constexpr std::string_view kName = "history-here";
};

using HistoryCommands = std::tuple<GetHistory, GetHistoryHere>;

}  // namespace wardom::api
