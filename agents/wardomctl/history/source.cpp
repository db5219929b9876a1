#include "agents/wardomctl/history/source.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <tuple>

#include "libha/base/input/text.hpp"
#include "libha/control/client/call.hpp"
#include "libha/control/client/client.hpp"
#include "libha/features/health/protocol/history_paths.hpp"
#include "libha/features/health/query/merge.hpp"
#include "libha/features/health/store/answers.hpp"
#include "libha/features/health/store/event_table.hpp"

namespace wardom::ctl::past {
namespace {

using api::HistoryEvent;
using health_query::items_of;
using health_query::Query;

constexpr std::chrono::seconds kHistoryTimeout{12};

std::string quoted(const std::string& text) { return '"' + input::printable(text) + '"'; }

bool has_local_file() {
  std::error_code ignored;
  return std::filesystem::exists(health::kHistoryFile, ignored);
}

Refusal no_single_series(const Query& query, const api::History& answer) {
  const auto names = items_of(answer.candidates);
  const auto about = input::printable(query.about);
  if (names.empty())
    return {kFailed, about + " has no series with " + quoted(query.series) +
                         " in its name; `wardomctl history " + about + "` lists them"};
  const auto fitting = answer.fitting.value_or(0);
  auto text = quoted(query.series) + " fits " + std::to_string(fitting) + " series of " + about +
              "; name one:";
  for (const auto& name : names) text += "\n  " + printable(name);
  return {kUsage, fitting > std::ssize(names) ? text + "\n  ..." : text};
}

// Hosts may have different revisions of a migration's record. And wardomd records an action of
// wardom-health once more, as an event of the host.
std::vector<HistoryEvent> without_repetitions(std::vector<HistoryEvent> events) {
  constexpr std::int64_t kSameActionMs = 600'000;
  std::ranges::sort(events, {}, [](const HistoryEvent& event) {
    return std::tuple(event.at_ms, event.seq, event.id);
  });
  const auto revision = [](const HistoryEvent& event) {
    return health_store::facts_in(event.record).revision;
  };
  std::map<std::string, const HistoryEvent*> migrations;
  std::vector<const HistoryEvent*> actions;
  for (const auto& event : events) {
    if (event.kind == "action") actions.push_back(&event);
    if (event.kind != "migration") continue;
    auto& newest = migrations[event.ref];
    if (newest == nullptr || revision(event) > revision(*newest)) newest = &event;
  }
  std::vector<HistoryEvent> kept;
  for (const auto& event : events) {
    const auto tells = [&](const HistoryEvent* action) {
      return std::abs(event.at_ms - action->at_ms) < kSameActionMs &&
             event.what.contains(action->what);
    };
    const auto& kind = event.kind;
    if (kind == "migration" && migrations[event.ref] != &event) continue;
    if (kind == "event" && std::ranges::any_of(actions, tells)) continue;
    kept.push_back(event);
    kept.back().id = kept.back().seq = 0;
  }
  return kept;
}

}  // namespace

SeriesData Source::points(Query query) {
  query.show = health_query::Show::points;
  SeriesData data{.curve = {query.since_ms, query.until_ms}};
  const auto step_ms = health_query::round_step((query.step_ms + 999) / 1000) * 1000;
  const auto window_ms =
      query.step_ms == 0 ? query.until_ms : step_ms * (health_query::kMaxPoints - 1);
  for (std::int64_t covered_ms = 0; query.since_ms < data.curve.until_ms;) {
    const auto end_ms =
        query.step_ms == 0 ? window_ms : (query.since_ms / window_ms + 1) * window_ms;
    query.until_ms = std::min(end_ms, data.curve.until_ms);
    const auto answer = page(query);
    if (answer.candidates) throw no_single_series(query, answer);
    if (const auto* name = std::get_if<std::string>(&answer.series))
      query.series = data.name = *name;
    data.unit = answer.unit.value_or("");
    data.curve.step_ms = std::max<std::int64_t>(answer.step_ms, 1000);
    data.curve.interval_ms = answer.interval_ms.value_or(0);
    for (const auto& value : items_of(answer.points)) {
      const auto point = health_query::point_from(value);
      if (point.summary.count == 0 || point.at_s * 1000 < covered_ms) continue;
      data.curve.points.push_back(point);
      data.steps_ms.push_back(data.curve.step_ms);
      covered_ms = point.at_s * 1000 + data.curve.step_ms;
    }
    query.since_ms = std::max(query.until_ms, covered_ms);
  }
  return data;
}

Listing Source::listing(Query query, std::size_t most_events) {
  Listing listing;
  query.show = health_query::Show::series;
  for (bool more = true; more;) {
    const auto answer = page(query);
    const auto series = health_query::listed_series(answer);
    for (const auto& one : series)
      listing.series.push_back(
          health_query::series_entry(one.name, one.unit, health_query::summary_of_entry(one)));
    more = answer.more == true && !series.empty() && series.back().name > query.after;
    if (more) query.after = series.back().name;
  }
  query.show = health_query::Show::events;
  std::vector<HistoryEvent> events;
  do {
    const auto answer = page(query);
    const auto some = items_of(answer.events);
    events.insert(events.end(), some.begin(), some.end());
    listing.unreadable_lines = answer.unreadable_lines.value_or(0);
    listing.more_events = answer.more == true && !some.empty();
    if (!listing.more_events) break;
    query.before_ms = some.back().at_ms;
    query.before_id = some.back().id;
  } while (events.size() < most_events);
  listing.events = without_repetitions(std::move(events));
  return listing;
}

api::History Source::page(const Query& query) {
  auto answer = file_.empty() ? from_domain(query) : from_file(file_, query);
  remarks_.uuid = answer.uuid;
  for (const auto& trouble : items_of(answer.troubles)) remarks_.notes.emplace(trouble);
  return answer;
}

api::History Source::from_file(const std::string& file, const Query& query) {
  auto answer = health_store::answer_from_file(file, query);
  if (!answer) throw Refusal{kFailed, answer.error().message};
  if (answer.value().known) return std::move(answer).value();
  throw Refusal{kFailed, file + " is the history of the host " +
                             quoted(answer.value().file_of.value_or("")) + " and has no guest " +
                             quoted(query.about) +
                             (file_.empty() ? "; start wardomd to ask other hosts"
                                            : "; name that host, or one of its guests")};
}

api::History Source::from_domain(const Query& query) {
  const auto reply = control::call<api::GetHistory>(socket_, query, kHistoryTimeout);
  if (reply.heard == control::Heard::nobody && socket_ == kDefaultSocket && has_local_file()) {
    remarks_.notes.insert("wardomd does not run, so only this host's file was read");
    return from_file(health::kHistoryFile, query);
  }
  if (reply.exit_code != kDone) throw Refusal{reply.exit_code, reply.error};
  std::vector<api::History> answers{*reply.reply};
  auto local = query;
  local.about = reply.reply->asked.value_or("");
  std::string reasons;
  for (const auto& silent : items_of(reply.reply->silent)) {
    const auto& host = silent.host;
    auto why = silent.why;
    if (silent.here && has_local_file()) {
      auto answer = health_store::answer_from_file(health::kHistoryFile, local);
      if (answer) {
        remarks_.notes.insert("wardom-health does not answer on " + host +
                              ", so its file was read");
        answers.push_back(std::move(answer).value());
        continue;
      }
      why = answer.error().message;
    }
    reasons += "\n  " + printable(host) + ": " + printable(why);
    remarks_.silent[host] = why;
  }
  api::History merged = answers.size() == 1 ? answers[0] : health_query::merge(query.show, answers);
  if (merged.known) return merged;
  if (local.about.empty())
    throw Refusal{kFailed,
                  "each host keeps its own history, and this one gives none; `wardomctl "
                  "timeline` has its recoveries" +
                      reasons};
  throw Refusal{kFailed, "there is no history of a host or guest " + quoted(query.about) +
                             "; `wardomctl status` names them" +
                             (reasons.empty() ? "" : ". These hosts have not answered:" + reasons)};
}

}  // namespace wardom::ctl::past
