#include "libha/features/health/history_requests.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/base/exit_codes.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/health/query/merge.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

constexpr Duration kRelayedHistoryTimeout = kHistoryTimeout + std::chrono::seconds{2};

json::value gathered_history(const Sight& sight, const health_query::Query& query,
                             Relay::Replies replies) {
  const Names names(sight.config, sight.loop.member());
  std::vector<json::value> answers;
  for (const auto& [host, reply] : replies.by_host)
    if (health_query::field_at(reply, "ok") == true)
      answers.push_back(health_query::field_at(reply, "result"));
    else
      replies.silent[host] = health_query::text_at(reply, "error");
  auto result = health_query::merge(query.show, answers);
  if (auto* events = result.if_contains("events"); events != nullptr && events->is_array())
    for (auto& event : events->get_array())
      if (const auto kind = health_query::text_at(event, "kind");
          kind == "recovery" || kind == "event")
        event.get_object()["what"] = names.in_text(health_query::text_at(event, "what"));
  json::array silent;
  for (const auto& [host, why] : replies.silent)
    silent.push_back(json::object{
        {"host", names.host_text(host)}, {"why", why}, {"here", host == sight.self.id}});
  result.erase("file_of");
  result["silent"] = std::move(silent);
  result["asked"] = query.about;
  return control::reply_with(std::move(result));
}

}  // namespace

void gather_history(const SightSource& sight, Relay& relay, const json::object& request,
                    const control::Answer& answer) {
  auto parsed = health_query::query_from(request);
  if (!parsed) return answer(control::reply_error(kUsage, parsed.error().message));
  auto query = std::move(parsed).value();
  const auto now = sight();
  const auto* host = query.about.empty() ? &now.self : member_called(now, query.about);
  if (host != nullptr) {
    query.about.clear();
  } else if (const auto found = recorded_as(now, query.about); !found.empty()) {
    if (const auto more = ambiguity(now, query.about, found); !more.empty())
      return answer(control::reply_error(kUsage, more));
    query.about = to_uuid(found.front().guest);
  } else if (now.config.find_host(query.about) != nullptr) {
    return answer(control::reply_error(
        kFailed, query.about + " is in another domain; run this command on a host of that domain"));
  }
  auto relayed = to_json(query);
  relayed["do"] = "history-here";
  const auto then = [sight, query, answer](Relay::Replies replies) {
    answer(gathered_history(sight(), query, std::move(replies)));
  };
  if (host == nullptr) return relay.ask_all(relayed, kRelayedHistoryTimeout, then);
  if (auto why = relay.why_unreachable(host->id); !why.empty())
    return then({{}, {{host->id, std::move(why)}}});
  relay.ask(host->id, relayed, kRelayedHistoryTimeout, [then, id = host->id](json::value reply) {
    if (health_query::field_at(reply, "silent") == true)
      return then({{}, {{id, "its wardomd has not answered"}}});
    then({{{id, std::move(reply)}}, {}});
  });
}

void history_here(HistoryClient& client, const json::object& request,
                  const control::Answer& answer) {
  const auto query = health_query::query_from(request);
  if (!query) return answer(control::reply_error(kUsage, query.error().message));
  client.ask(to_json(query.value()), answer);
}

}  // namespace wardom::daemon
