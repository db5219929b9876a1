#include "libha/features/health/query/merge.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <utility>

namespace wardom::health_query {
namespace {

using Answers = std::vector<const api::History*>;

void merge_series(const Answers& answers, api::History& merged) {
  std::map<std::string, std::pair<std::string, Summary>> by_name;
  bool more = false;
  for (const auto* answer : answers) {
    more = more || answer->more == true;
    for (const auto& entry : listed_series(*answer)) {
      auto& [unit, summary] = by_name[entry.name];
      unit = entry.unit;
      summary.add(summary_of_entry(entry));
    }
  }
  auto& list = merged.series.emplace<std::vector<api::HistorySeries>>();
  for (const auto& [name, one] : by_name) list.push_back(series_entry(name, one.first, one.second));
  merged.more = more;
}

void merge_points(const Answers& answers, api::History& merged) {
  std::int64_t step_s = 1;
  std::int64_t interval_ms = 0;
  for (const auto* answer : answers) {
    if (items_of(answer->points).empty()) continue;
    step_s = std::max(step_s, answer->step_ms / 1000);
    interval_ms = std::max(interval_ms, answer->interval_ms.value_or(0));
  }
  std::map<std::int64_t, Summary> by_time;
  for (const auto* answer : answers)
    for (const auto& value : items_of(answer->points))
      if (const auto point = point_from(value); point.summary.count > 0)
        by_time[point.at_s / step_s * step_s].add(point.summary);
  auto& list = merged.points.emplace();
  for (const auto& [at_s, summary] : by_time) list.push_back(point_entry({at_s, summary}));
  if (!list.empty()) merged.step_ms = step_s * 1000;
  merged.interval_ms = interval_ms;
}

void merge_events(const Answers& answers, api::History& merged) {
  using Place = std::pair<std::int64_t, std::int64_t>;
  const auto place_of = [](const api::HistoryEvent& event) { return Place{event.at_ms, event.id}; };
  std::map<Place, const api::HistoryEvent*, std::greater<>> by_place;
  Place complete_from{0, 0};  // before it, some host has left events out
  bool more = false;
  for (const auto* answer : answers) {
    const auto events = items_of(answer->events);
    for (const auto& event : events) by_place.emplace(place_of(event), &event);
    if (events.empty() || answer->more != true) continue;
    more = true;
    complete_from = std::max(complete_from, place_of(events.back()));
  }
  auto& list = merged.events.emplace();
  for (const auto& [place, event] : by_place) {
    if (place < complete_from || list.size() == kMaxEvents) {
      more = true;
      break;
    }
    list.push_back(*event);
  }
  merged.more = more;
}

}  // namespace

api::History merge(Show show, const std::vector<api::History>& answers) {
  const api::History* newest = nullptr;
  for (const auto& answer : answers)
    if (answer.known && (newest == nullptr || answer.last_seen_ms > newest->last_seen_ms))
      newest = &answer;
  if (newest == nullptr) return {};
  Answers alike;
  std::vector<std::string> troubles;
  for (const auto& answer : answers) {
    for (const auto& trouble : items_of(answer.troubles)) troubles.push_back(trouble);
    if (answer.known && answer.uuid == newest->uuid) alike.push_back(&answer);
  }
  auto merged = *newest;
  merged.troubles = std::move(troubles);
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
