#include "agents/wardomctl/history/source.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <tuple>

#include "libha/base/input/text.hpp"
#include "libha/control/client/client.hpp"
#include "libha/features/health/protocol/history_paths.hpp"
#include "libha/features/health/query/merge.hpp"
#include "libha/features/health/store/answers.hpp"

namespace wardom::ctl::past {
namespace {

namespace json = boost::json;
using health_query::field_at;
using health_query::list_at;
using health_query::Query;
using health_query::text_at;
using health_query::whole_at;

constexpr std::chrono::seconds kHistoryTimeout{12};

std::string quoted(const std::string& text) { return '"' + input::printable(text) + '"'; }

bool has_local_file() {
  std::error_code ignored;
  return std::filesystem::exists(health::kHistoryFile, ignored);
}

Refusal no_single_series(const Query& query, const json::value& answer) {
  const auto& names = list_at(answer, "candidates");
  const auto about = input::printable(query.about);
  if (names.empty())
    return {kFailed, about + " has no series with " + quoted(query.series) +
                         " in its name; `wardomctl history " + about + "` lists them"};
  const auto fitting = whole_at(answer, "fitting");
  auto text = quoted(query.series) + " fits " + std::to_string(fitting) + " series of " + about +
              "; name one:";
  for (const auto& name : names)
    if (name.is_string()) text += "\n  " + printable(name.get_string());
  return {kUsage, fitting > std::ssize(names) ? text + "\n  ..." : text};
}

// Hosts may have different revisions of a migration's record. And wardomd records an action of
// wardom-health once more, as an event of the host.
json::array without_repetitions(std::vector<json::value> events) {
  constexpr std::int64_t kSameActionMs = 600'000;
  std::ranges::sort(events, {}, [](const json::value& event) {
    return std::tuple(whole_at(event, "at_ms"), whole_at(event, "seq"), whole_at(event, "id"));
  });
  const auto revision = [](const json::value& event) {
    return whole_at(field_at(event, "record"), "revision");
  };
  std::map<std::string, const json::value*> migrations;
  std::vector<const json::value*> actions;
  for (const auto& event : events) {
    if (text_at(event, "kind") == "action") actions.push_back(&event);
    if (text_at(event, "kind") != "migration") continue;
    auto& newest = migrations[text_at(event, "ref")];
    if (newest == nullptr || revision(event) > revision(*newest)) newest = &event;
  }
  json::array kept;
  for (const auto& event : events) {
    const auto tells = [&](const json::value* action) {
      return std::abs(whole_at(event, "at_ms") - whole_at(*action, "at_ms")) < kSameActionMs &&
             text_at(event, "what").find(text_at(*action, "what")) != std::string::npos;
    };
    const auto kind = text_at(event, "kind");
    if (kind == "migration" && migrations[text_at(event, "ref")] != &event) continue;
    if (kind == "event" && std::ranges::any_of(actions, tells)) continue;
    auto& fields = kept.emplace_back(event).as_object();
    fields.erase("seq");
    fields.erase("id");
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
    if (field_at(answer, "candidates").is_array()) throw no_single_series(query, answer);
    query.series = data.name = text_at(answer, "series");
    data.unit = text_at(answer, "unit");
    data.curve.step_ms = std::max<std::int64_t>(whole_at(answer, "step_ms"), 1000);
    data.curve.interval_ms = whole_at(answer, "interval_ms");
    for (const auto& value : list_at(answer, "points")) {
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
    const auto& series = list_at(answer, "series");
    for (const auto& one : series)
      listing.series.push_back(health_query::series_entry(
          text_at(one, "name"), text_at(one, "unit"), health_query::summary_of_entry(one)));
    more = field_at(answer, "more") == true && !series.empty() &&
           text_at(series.back(), "name") > query.after;
    if (more) query.after = text_at(series.back(), "name");
  }
  query.show = health_query::Show::events;
  std::vector<json::value> events;
  do {
    const auto answer = page(query);
    const auto& some = list_at(answer, "events");
    events.insert(events.end(), some.begin(), some.end());
    listing.unreadable_lines = whole_at(answer, "unreadable_lines");
    listing.more_events = field_at(answer, "more") == true && !some.empty();
    if (!listing.more_events) break;
    query.before_ms = whole_at(some.back(), "at_ms");
    query.before_id = whole_at(some.back(), "id");
  } while (events.size() < most_events);
  listing.events = without_repetitions(std::move(events));
  return listing;
}

json::value Source::page(const Query& query) {
  auto answer = file_.empty() ? from_domain(query) : from_file(file_, query);
  remarks_.uuid = text_at(answer, "uuid");
  for (const auto& trouble : list_at(answer, "troubles"))
    if (trouble.is_string()) remarks_.notes.emplace(trouble.get_string());
  return answer;
}

json::value Source::from_file(const std::string& file, const Query& query) {
  auto answer = health_store::answer_from_file(file, query);
  if (!answer) throw Refusal{kFailed, answer.error().message};
  if (field_at(answer.value(), "known") == true) return std::move(answer).value();
  throw Refusal{kFailed, file + " is the history of the host " +
                             quoted(text_at(answer.value(), "file_of")) + " and has no guest " +
                             quoted(query.about) +
                             (file_.empty() ? "; start wardomd to ask other hosts"
                                            : "; name that host, or one of its guests")};
}

json::value Source::from_domain(const Query& query) {
  auto request = to_json(query);
  request["do"] = "history";
  auto reply = ask(socket_, request, kHistoryTimeout);
  if (reply.heard == control::Heard::nobody && socket_ == kDefaultSocket && has_local_file()) {
    remarks_.notes.insert("wardomd does not run, so only this host's file was read");
    return from_file(health::kHistoryFile, query);
  }
  if (reply.exit_code != kDone) throw Refusal{reply.exit_code, reply.error};
  std::vector<json::value> answers{reply.result};
  auto local = query;
  local.about = text_at(reply.result, "asked");
  std::string reasons;
  for (const auto& silent : list_at(reply.result, "silent")) {
    const auto host = text_at(silent, "host");
    auto why = text_at(silent, "why");
    if (field_at(silent, "here") == true && has_local_file()) {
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
  json::value merged = answers.size() == 1 ? answers[0] : health_query::merge(query.show, answers);
  if (field_at(merged, "known") == true) return merged;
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
