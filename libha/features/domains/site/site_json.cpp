#include "libha/features/domains/site/site_json.hpp"

#include <algorithm>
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

std::vector<std::string> utf8_list(std::vector<std::string> texts) {
  for (auto& text : texts) text = input::as_utf8(text);
  return texts;
}

template <class Named>
std::optional<std::string> name_or_null(const Named* named) {
  return named == nullptr ? std::nullopt : std::optional(named->name);
}

// Not the decider, where there is another: a console is work for its host.
std::optional<api::ConsoleHost> console_of(const DomainSeen& domain) {
  const auto rank = [&](const HostSeen& host) {
    return std::pair(host.state, host.config == domain.decider);
  };
  const auto best = std::ranges::min_element(domain.hosts, {}, rank);
  if (best == domain.hosts.end() || !lives(best->state)) return std::nullopt;
  return api::ConsoleHost{best->config->name, best->config->mgmt};
}

// `status --all` goes by the disk heartbeat alone.
const char* listed_state(HostState state) {
  if (lives(state)) return "alive";
  return state == HostState::never_seen ? "never seen" : to_text(state);
}

api::ListedDomain listed_domain(const DomainSeen& domain) {
  api::ListedDomain listed{{.name = domain.config->name,
                            .id = domain.config->id,
                            .decider = name_or_null(domain.decider),
                            .lock_version = domain.lock}};
  std::vector<std::string> without_host;
  for (const auto& host : domain.hosts) {
    std::vector<std::string> guests;
    for (const auto& guest : host.guests)
      if (guest.held)
        guests.push_back(input::as_utf8(guest.record->name));
      else if (guest.record->wanted == Wanted::running)
        without_host.push_back(guest.record->name);
    listed.alive += lives(host.state) ? 1 : 0;
    listed.guests += guests.size();
    listed.hosts.push_back(
        {host.config->name, host.config->id, listed_state(host.state), std::move(guests)});
  }
  std::ranges::sort(without_host);
  listed.without_host = utf8_list(std::move(without_host));
  return listed;
}

api::HostsByState hosts_by_state(const DomainSeen& domain) {
  using enum HostState;
  std::map<HostState, std::size_t> in;
  for (const auto& host : domain.hosts) ++in[host.state];
  return {domain.hosts.size(), in[alive], in[maintenance], in[daemon_down], in[checking],
          in[silent],          in[dead],  in[left],        in[never_seen]};
}

api::GuestsByState guests_by_state(const DomainSeen& domain) {
  using enum GuestState;
  std::map<GuestState, std::size_t> in;
  std::size_t total = 0;
  for (const auto& host : domain.hosts) {
    total += host.guests.size();
    for (const auto& guest : host.guests) ++in[guest.state];
  }
  return {total, in[running], in[stopped], in[starting], in[migrating], in[lost], in[given_up]};
}

// A row of a name, an index and a state, which is left open.
void begin_row(std::string& rows, const std::string& name, std::size_t index, const char* state) {
  rows.append(rows.size() == 1 ? "[" : ",[").append(json_string(name)).append(",");
  rows.append(std::to_string(index)).append(",\"").append(state).append("\"");
}

}  // namespace

api::ProblemCounts severity_counts(const std::vector<Problem>& problems) {
  const auto count = [&](Severity severity) {
    return std::ranges::count(problems, severity, &Problem::severity);
  };
  return {count(Severity::critical), count(Severity::warning), count(Severity::note)};
}

std::vector<api::ListedDomain> domain_list(const Picture& picture) {
  std::vector<api::ListedDomain> domains;
  domains.reserve(picture.size());
  for (const auto& domain : picture) domains.push_back(listed_domain(domain));
  return domains;
}

api::SiteDomain domain_summary(const DomainSeen& domain, const Config& config) {
  return {.name = domain.config->name,
          .id = domain.config->id,
          .decider = name_or_null(domain.decider),
          .lock_version = domain.lock,
          .guardian = name_or_null(config.find_domain(domain.config->guardian)),
          .armed = domain.decision == nullptr || !domain.decision->disarmed,
          .console = console_of(domain),
          .hosts = hosts_by_state(domain),
          .guests = guests_by_state(domain)};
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

api::RatedProblem rated_problem(const Problem& problem) {
  using enum api::ProblemRating;
  const auto lesser = problem.is_note() ? note : warning;
  return {.id = problem.id,
          .severity = problem.severity == Severity::critical ? critical : lesser,
          .what = input::as_utf8(problem.what),
          .where = input::as_utf8(problem.where),
          .do_ = input::as_utf8(problem.remedy),
          .domain = problem.domain,
          .hosts = utf8_list(problem.hosts),
          .guests = utf8_list(problem.guests),
          .more_guests = problem.more_guests,
          .commands = problem.commands,
          .operation = problem.operation};
}

}  // namespace wardom::site
