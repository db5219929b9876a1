#include "libha/features/health/query/merge.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <functional>
#include <map>
#include <string>
#include <utility>

namespace wardom::health_query {
namespace {

namespace json = boost::json;
using Answers = std::vector<const json::value*>;

void merge_series(const Answers& answers, json::object& merged) {
  std::map<std::string, std::pair<std::string, Summary>> by_name;
  bool more = false;
  for (const auto* answer : answers) {
    more = more || field_at(*answer, "more") == true;
    for (const auto& entry : list_at(*answer, "series")) {
      auto& [unit, summary] = by_name[text_at(entry, "name")];
      unit = text_at(entry, "unit");
      summary.add(summary_of_entry(entry));
    }
  }
  json::array list;
  for (const auto& [name, one] : by_name) list.push_back(series_entry(name, one.first, one.second));
  merged["series"] = std::move(list);
  merged["more"] = more;
}

void merge_points(const Answers& answers, json::object& merged) {
  std::int64_t step_s = 1;
  std::int64_t interval_ms = 0;
  for (const auto* answer : answers) {
    if (list_at(*answer, "points").empty()) continue;
    step_s = std::max(step_s, whole_at(*answer, "step_ms") / 1000);
    interval_ms = std::max(interval_ms, whole_at(*answer, "interval_ms"));
  }
  std::map<std::int64_t, Summary> by_time;
  for (const auto* answer : answers)
    for (const auto& value : list_at(*answer, "points"))
      if (const auto point = point_from(value); point.summary.count > 0)
        by_time[point.at_s / step_s * step_s].add(point.summary);
  json::array list;
  for (const auto& [at_s, summary] : by_time) list.push_back(to_json(Point{at_s, summary}));
  if (!list.empty()) merged["step_ms"] = step_s * 1000;
  merged["interval_ms"] = interval_ms;
  merged["points"] = std::move(list);
}

void merge_events(const Answers& answers, json::object& merged) {
  using Place = std::pair<std::int64_t, std::int64_t>;
  const auto place_of = [](const json::value& event) {
    return Place{whole_at(event, "at_ms"), whole_at(event, "id")};
  };
  std::map<Place, const json::value*, std::greater<>> by_place;
  Place complete_from{0, 0};  // before it, some host has left events out
  bool more = false;
  for (const auto* answer : answers) {
    const auto& events = list_at(*answer, "events");
    for (const auto& event : events) by_place.emplace(place_of(event), &event);
    if (events.empty() || field_at(*answer, "more") != true) continue;
    more = true;
    complete_from = std::max(complete_from, place_of(events.back()));
  }
  json::array list;
  for (const auto& [place, event] : by_place) {
    if (place < complete_from || list.size() == kMaxEvents) {
      more = true;
      break;
    }
    list.push_back(*event);
  }
  merged["events"] = std::move(list);
  merged["more"] = more;
}

}  // namespace

json::object merge(Show show, const std::vector<json::value>& answers) {
  const json::value* newest = nullptr;
  for (const auto& answer : answers)
    if (field_at(answer, "known") == true &&
        (newest == nullptr || whole_at(answer, "last_seen_ms") > whole_at(*newest, "last_seen_ms")))
      newest = &answer;
  if (newest == nullptr) return {{"known", false}};
  Answers alike;
  json::array troubles;
  for (const auto& answer : answers) {
    for (const auto& trouble : list_at(answer, "troubles")) troubles.push_back(trouble);
    if (field_at(answer, "known") == true && text_at(answer, "uuid") == text_at(*newest, "uuid"))
      alike.push_back(&answer);
  }
  auto merged = newest->get_object();
  merged["troubles"] = std::move(troubles);
  switch (show) {
    case Show::series:
      merge_series(alike, merged);
      break;
    case Show::points:
      merge_points(alike, merged);
      break;
    case Show::events:
      merge_events(alike, merged);
      break;
  }
  return merged;
}

}  // namespace wardom::health_query
