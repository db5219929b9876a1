// A request for history, as wardomctl, wardomd and wardom-health pass it on. The answers are
// described in docs/internals/history.md. Pure.
#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

#include "libha/core/base/result.hpp"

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

// Without the field "do".
boost::json::object to_json(const Query& query);
// Error: names the field that is wrong.
Result<Query> query_from(const boost::json::object& request);

// The step of an answer: the shortest round time, in seconds, that is at least `least_s`.
std::int64_t round_step(std::int64_t least_s);

// Of some readings of one series.
struct Summary {
  double min{0};
  double mean{0};
  double max{0};
  std::int64_t count{0};

  void add(const Summary& other);
  friend bool operator==(const Summary&, const Summary&) = default;
};

// An entry of an answer's "points": [seconds since 1970, min, mean, max, count].
struct Point {
  std::int64_t at_s{0};
  Summary summary{};
};
boost::json::array to_json(const Point& point);
// Its count is 0 if it is no point.
Point point_from(const boost::json::value& value);

// An entry of an answer's "series".
boost::json::object series_entry(std::string_view name, std::string_view unit,
                                 const Summary& summary);
Summary summary_of_entry(const boost::json::value& entry);

// Values are stored with 7 digits. This is the shortest number that stands for the stored one.
double as_stored(double value);

// Fields of an answer. One that is missing or of another type is null, empty or 0.
const boost::json::value& field_at(const boost::json::value& of, std::string_view key);
std::string text_at(const boost::json::value& of, std::string_view key);
std::int64_t whole_at(const boost::json::value& of, std::string_view key);
const boost::json::array& list_at(const boost::json::value& of, std::string_view key);

}  // namespace wardom::health_query
