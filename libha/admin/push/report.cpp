#include "libha/admin/push/report.hpp"

#include <algorithm>
#include <map>
#include <sstream>
#include <utility>

#include "libha/base/text/join.hpp"

namespace wardom::push {
namespace {

using Texts = std::vector<std::string>;

// Each text with the hosts of which it is said, in the order of their first appearance.
template <class TextsOf>
std::vector<std::pair<std::string, Texts>> grouped(const std::vector<PushedHost>& hosts,
                                                   const TextsOf& texts_of) {
  std::vector<std::pair<std::string, Texts>> groups;
  std::map<std::string, std::size_t> places;
  for (const auto& host : hosts)
    for (const auto& text : texts_of(host)) {
      if (text.empty()) continue;
      const auto [place, fresh] = places.try_emplace(text, groups.size());
      if (fresh) groups.emplace_back(text, Texts{});
      auto& names = groups[place->second].second;
      if (names.empty() || names.back() != host.config->name) names.push_back(host.config->name);
    }
  return groups;
}

std::string brief(const Texts& names) {
  constexpr std::ptrdiff_t kMostNamed = 8;
  if (std::ssize(names) <= kMostNamed) return joined(names);
  return joined({names.begin(), names.begin() + kMostNamed}) + " and " +
         std::to_string(std::ssize(names) - kMostNamed) + " more";
}

void add_lines(const std::vector<PushedHost>& hosts, Texts HostPlan::* part, Texts& lines) {
  for (const auto& [text, names] :
       grouped(hosts, [part](const PushedHost& host) { return host.plan.*part; }))
    lines.push_back(printable("on " + brief(names) + ": " + text));
}

auto differences_of(const std::vector<PushedHost>& hosts) {
  return grouped(hosts, [](const PushedHost& host) { return Texts{host.plan.difference}; });
}

const char* words_for(HostState state) {
  switch (state) {
    case HostState::pending:
      return "left to do";
    case HostState::unchanged:
      return "had it already";
    case HostState::skipped:
      return "skipped";
    case HostState::unreachable:
      return "unreachable";
    case HostState::done:
      return "done";
    case HostState::rolled_back:
      return "back on the old file";
    case HostState::failed:
      return "FAILED";
    case HostState::unknown:
      break;
  }
  return "not known, may still complete";
}

}  // namespace

Texts obstacles_of(const std::vector<PushedHost>& hosts) {
  Texts lines;
  for (const auto& host : hosts)
    if (host.state == HostState::unreachable) lines.push_back(printable(host.error));
  if (!lines.empty()) lines.back() += ". --skip leaves out a host that is down";
  add_lines(hosts, &HostPlan::faults, lines);
  add_lines(hosts, &HostPlan::refusals, lines);
  return lines;
}

Texts notes_of(const std::vector<PushedHost>& hosts) {
  Texts lines;
  add_lines(hosts, &HostPlan::notes, lines);
  Texts skipped;
  for (const auto& host : hosts)
    if (host.state == HostState::skipped) skipped.push_back(host.config->name);
  if (!skipped.empty())
    lines.push_back("the old file stays on " + brief(skipped) +
                    "; when a host is back, run `wardomctl config push` on this one again");
  return lines;
}

std::string differences_text(const std::vector<PushedHost>& hosts, const std::string& file,
                             const Paint& paint) {
  std::string out;
  for (const auto& [difference, names] : differences_of(hosts)) {
    out += paint(Colour::strong, "--- now on " + brief(names) + "\n+++ " + printable(file)) + "\n";
    std::istringstream lines(difference);
    for (std::string line; std::getline(lines, line);) {
      std::ranges::replace(line, '\t', ' ');
      const auto colour = line.starts_with('+')   ? Colour::good
                          : line.starts_with('-') ? Colour::bad
                                                  : Colour::none;
      out += paint(colour, printable(line)) + "\n";
    }
    out += "\n";
  }
  return out;
}

std::string plan_text(const std::vector<PushedHost>& hosts, const Paint& paint) {
  const auto action_of = [](const PushedHost& host) {
    if (host.state != HostState::pending) return Texts{};
    Texts parts;
    if (!host.plan.writes.empty()) parts.push_back("write " + brief(host.plan.writes));
    if (!host.plan.restarts.empty()) parts.push_back("restart " + joined(host.plan.restarts));
    return Texts{printable(joined(parts, "; "))};
  };
  TextTable table({"HOSTS", "PLAN"});
  for (const auto& [action, names] : grouped(hosts, action_of))
    table.add({{brief(names)}, {action}});
  return table.empty() ? "" : table.print(paint);
}

std::string states_text(const std::vector<PushedHost>& hosts) {
  std::string out;
  for (const auto& [state, names] :
       grouped(hosts, [](const PushedHost& host) { return Texts{words_for(host.state)}; }))
    out.append(state).append(": ").append(brief(names)).append("\n");
  return out;
}

Report report_of(const std::vector<PushedHost>& hosts, const Config& config) {
  Report report{.notes = notes_of(hosts)};
  for (const auto& [difference, names] : differences_of(hosts))
    report.differences.push_back({names, difference});
  for (const auto& host : hosts)
    report.hosts.push_back({host.config->name, config.find_domain(host.config->domain)->name,
                            host.state, host.plan.writes, host.plan.restarts, host.error});
  return report;
}

}  // namespace wardom::push
