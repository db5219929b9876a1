#include "libha/features/domains/site/site_json.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"

namespace wardom::site {
namespace {

namespace json = boost::json;

std::string json_string(const std::string& text) {
  const bool plain = std::ranges::all_of(
      text, [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; });
  return plain ? '"' + text + '"' : json::serialize(json::string(input::as_utf8(text)));
}

json::array utf8_list(const std::vector<std::string>& texts) {
  json::array list;
  for (const auto& text : texts) list.emplace_back(input::as_utf8(text));
  return list;
}

template <class Named>
json::value name_or_null(const Named* named) {
  return named == nullptr ? json::value() : json::value(named->name);
}

template <class State>
json::object counts_object(const std::map<State, std::size_t>& counts) {
  std::size_t total = 0;
  for (const auto& [state, count] : counts) total += count;
  json::object object{{"total", total}};
  for (const auto& [state, count] : counts) object[to_text(state)] = count;
  return object;
}

// Not the decider, where there is another: a console is work for its host.
json::value console_of(const DomainSeen& domain) {
  const auto rank = [&](const HostSeen& host) {
    return std::pair(host.state, host.config == domain.decider);
  };
  const auto best = std::ranges::min_element(domain.hosts, {}, rank);
  if (best == domain.hosts.end() || !lives(best->state)) return nullptr;
  return json::object{{"host", best->config->name}, {"address", best->config->mgmt}};
}

// `status --all` goes by the disk heartbeat alone.
const char* listed_state(HostState state) {
  if (lives(state)) return "alive";
  return state == HostState::never_seen ? "never seen" : to_text(state);
}

json::object listed_domain(const DomainSeen& domain) {
  json::array hosts;
  std::vector<std::string> without_host;
  std::size_t alive = 0;
  std::size_t held = 0;
  for (const auto& host : domain.hosts) {
    json::array guests;
    for (const auto& guest : host.guests)
      if (guest.held)
        guests.emplace_back(input::as_utf8(guest.record->name));
      else if (guest.record->wanted == Wanted::running)
        without_host.push_back(guest.record->name);
    alive += lives(host.state) ? 1 : 0;
    held += guests.size();
    hosts.push_back(json::object{{"name", host.config->name},
                                 {"id", host.config->id.value},
                                 {"state", listed_state(host.state)},
                                 {"guests", std::move(guests)}});
  }
  std::ranges::sort(without_host);
  return {{"name", domain.config->name},
          {"id", domain.config->id.value},
          {"hosts", std::move(hosts)},
          {"alive", alive},
          {"decider", name_or_null(domain.decider)},
          {"lock_version", domain.lock.value},
          {"guests", held},
          {"without_host", utf8_list(without_host)}};
}

// A row of a name, an index and a state, which is left open.
void begin_row(std::string& rows, const std::string& name, std::size_t index, const char* state) {
  rows.append(rows.size() == 1 ? "[" : ",[").append(json_string(name)).append(",");
  rows.append(std::to_string(index)).append(",\"").append(state).append("\"");
}

}  // namespace

json::object severity_counts(const std::vector<Problem>& problems) {
  json::object counts;
  for (const auto severity : {Severity::critical, Severity::warning, Severity::note})
    counts[wire::to_text(severity)] = std::ranges::count(problems, severity, &Problem::severity);
  return counts;
}

json::array domain_list(const Picture& picture) {
  json::array domains;
  for (const auto& domain : picture) domains.push_back(listed_domain(domain));
  return domains;
}

json::object domain_summary(const DomainSeen& domain, const Config& config) {
  std::map<HostState, std::size_t> hosts;
  std::map<GuestState, std::size_t> guests;
  for (const auto& host : domain.hosts) {
    ++hosts[host.state];
    for (const auto& guest : host.guests) ++guests[guest.state];
  }
  return {{"name", domain.config->name},
          {"id", domain.config->id.value},
          {"decider", name_or_null(domain.decider)},
          {"lock_version", domain.lock.value},
          {"guardian", name_or_null(config.find_domain(domain.config->guardian))},
          {"armed", domain.decision == nullptr || !domain.decision->disarmed},
          {"console", console_of(domain)},
          {"hosts", counts_object(hosts)},
          {"guests", counts_object(guests)}};
}

std::string host_rows(const Picture& picture) {
  std::string rows = "[";
  for (std::size_t index = 0; index < picture.size(); ++index)
    for (const auto& host : picture[index].hosts) {
      begin_row(rows, host.config->name, index, to_text(host.state));
      const auto held = std::ranges::count(host.guests, true, &GuestSeen::held);
      rows += "," + std::to_string(held) + "," + json_string(host.config->mgmt) + "]";
    }
  rows += "]";
  return rows;
}

std::string guest_rows(const Picture& picture) {
  std::string rows = "[";
  std::size_t index = 0;
  for (const auto& domain : picture)
    for (const auto& host : domain.hosts) {
      for (const auto& guest : host.guests) {
        begin_row(rows, guest.record->name, index, to_text(guest.state));
        rows += "]";
      }
      ++index;
    }
  rows += "]";
  return rows;
}

json::object to_json(const Problem& problem) {
  return {{"id", problem.id},
          {"severity", wire::to_text(problem.severity)},
          {"what", input::as_utf8(problem.what)},
          {"where", input::as_utf8(problem.where)},
          {"do", input::as_utf8(problem.remedy)},
          {"domain", problem.domain.empty() ? json::value() : json::value(problem.domain)},
          {"hosts", utf8_list(problem.hosts)},
          {"guests", utf8_list(problem.guests)},
          {"more_guests", problem.more_guests}};
}

}  // namespace wardom::site
