#include "libha/api/why.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdint>
#include <deque>

#include "libha/core/model/guest_life.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

// Pacemaker's alerts about the host take their places among the facts.
void add_alerts(const Sight& sight, HostId host, json::array& chain) {
  if (sight.pacemaker == nullptr) return;
  const auto at = [](const json::value& fact) {
    return fact.at("at_ms").to_number<std::int64_t>();
  };
  for (const auto& alert : sight.pacemaker->alerts(host)) {
    const auto later = std::find_if(chain.begin(), chain.end(), [&](const json::value& fact) {
      return at(fact) > alert.at.ms;
    });
    chain.insert(
        later, json::object{{"at_ms", alert.at.ms}, {"source", "pacemaker"}, {"what", alert.text}});
  }
}

json::array chain_of(const Names& names, const std::deque<runtime::Fact>& facts) {
  json::array chain;
  for (const auto& fact : facts)
    chain.push_back(json::object{
        {"at_ms", fact.at.ms}, {"source", fact.source}, {"what", names.in_text(fact.what)}});
  return chain;
}

}  // namespace

Result<json::value> why(const Sight& sight, const std::string& about) {
  const auto now = sight.loop.now();
  const auto& member = sight.loop.member();
  const Names names(sight.config, member);
  for (const auto& view : member.hosts(now.at)) {
    if (names.host_text(view.host) != about) continue;
    auto chain = chain_of(names, sight.loop.book().about(view.host));
    add_alerts(sight, view.host, chain);
    chain.push_back(json::object{{"at_ms", now.wall.ms},
                                 {"source", "judge"},
                                 {"what", "now: " + names.in_text(view.judged.because())}});
    if (silent(view.judged.state))
      chain.push_back(json::object{{"at_ms", now.wall.ms},
                                   {"source", "proof"},
                                   {"what", names.in_text(proof_text(sight, view, now.at))}});
    return json::value(json::object{{"about", about},
                                    {"kind", "host"},
                                    {"state", core::to_text(view.judged.state)},
                                    {"chain", chain}});
  }
  if (const auto view = member.guest_called(about)) {
    const auto& entry = view->entry;
    auto chain = chain_of(names, sight.loop.book().about(entry.guest));
    std::string text = std::string("now: ") + core::to_text(entry.phase) + ", generation " +
                       std::to_string(entry.generation.value) + ", by incarnation " +
                       to_text(entry.holder);
    if (!entry.reason.empty()) text += ": " + entry.reason;
    chain.push_back(json::object{{"at_ms", now.wall.ms}, {"source", "volume"}, {"what", text}});
    return json::value(json::object{{"about", about},
                                    {"kind", "guest"},
                                    {"state", guest_state(sight, *view)},
                                    {"chain", chain}});
  }
  return failure("no host or protected guest is called \"" + about +
                 "\"; `wardomctl status` lists them");
}

}  // namespace wardom::daemon
