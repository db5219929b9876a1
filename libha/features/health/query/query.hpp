// A request for history, as wardomctl, wardomd and wardom-health pass it on. The answers are
// described in docs/internals/history.md. Pure.
#pragma once

#include <span>

#include "libha/api/history.hpp"

namespace wardom::health_query {

Result<void> check_period(const Query& query);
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

struct Point {
  std::int64_t at_s{0};
  Summary summary{};
};
api::HistoryPoint point_entry(const Point& point);
// Its count is 0 if it is no point.
Point point_from(const api::HistoryPoint& cells);

api::HistorySeries series_entry(const std::string& name, const std::string& unit,
                                const Summary& summary);
Summary summary_of_entry(const api::HistorySeries& entry);

// Values are stored with 7 digits. This is the shortest number that stands for the stored one.
double as_stored(double value);

// The lists of an answer: empty where it has none.
template <class Item>
std::span<const Item> items_of(const std::optional<std::vector<Item>>& list) {
  return list ? std::span(*list) : std::span<const Item>();
}
std::span<const api::HistorySeries> listed_series(const api::History& answer);

}  // namespace wardom::health_query
