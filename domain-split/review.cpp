#include "domain-split/review.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "domain-split/names.hpp"
#include "libha/base/input/text.hpp"

namespace wardom::split {
namespace {

// Equal for "sw1", "SW-1" and "sw01", but not for "1-11" and "11-1".
std::string loose_key(std::string_view name) {
  const auto digit = [](char c) { return c >= '0' && c <= '9'; };
  const auto lower = input::lower_case(name);
  std::string key;
  for (std::size_t i = 0; i < lower.size(); ++i) {
    const char c = lower[i];
    if (digit(c) && (i == 0 || !digit(lower[i - 1]))) key += ' ';
    const bool leading_zero = c == '0' && key.ends_with(' ');
    if (c != '-' && c != '.' && !leading_zero) key += c;
  }
  return key;
}

using HostsBySpelling = std::map<std::string, std::vector<std::string>>;
using SpellingKey = std::string (*)(std::string_view);

std::map<std::string, HostsBySpelling> spellings_of(const Site& site, Kind kind, SpellingKey key) {
  std::map<std::string, HostsBySpelling> groups;
  for (const auto& host : site.hosts)
    for (const auto& name : host.of(kind)) groups[key(name)][name].push_back(host.name);
  return groups;
}

// The most frequent; of equally frequent ones the shortest, and then the one in lower case.
std::string usual_spelling(const HostsBySpelling& spellings) {
  const auto less_usual = [](const auto& a, const auto& b) {
    return std::tuple(a.second.size(), b.first.size(), a.first) <
           std::tuple(b.second.size(), a.first.size(), b.first);
  };
  return std::max_element(spellings.begin(), spellings.end(), less_usual)->first;
}

void warn_of_spellings(Site& site, Kind kind, const HostsBySpelling& spellings,
                       const std::string& relation) {
  const auto usual = usual_spelling(spellings);
  for (const auto& [spelling, hosts] : spellings) {
    if (spelling == usual) continue;
    std::string warning = to_text(kind);
    warning.append(" ").append(spelling).append(" of ").append(listed(hosts));
    site.warnings.push_back(warning.append(relation).append(usual));
  }
}

void unify_spellings(Site& site, Kind kind, SpellingKey key) {
  std::map<std::string, std::string> usual;
  for (const auto& [group, spellings] : spellings_of(site, kind, key)) {
    usual.emplace(group, usual_spelling(spellings));
    warn_of_spellings(site, kind, spellings, " is taken to be ");
  }
  for (auto& host : site.hosts) {
    auto& names = host.on[static_cast<std::size_t>(kind)];
    for (auto& name : names) name = usual.at(key(name));
    std::sort(names.begin(), names.end());  // a thing that is named twice is still one
    names.erase(std::unique(names.begin(), names.end()), names.end());
  }
}

}  // namespace

void review(Site& site) {
  for (const auto kind : kKinds) {
    // Taking two switches for one errs on the safe side. Taking two stores for one does not: their
    // hosts would share a domain.
    unify_spellings(site, kind, kind == Kind::store ? input::lower_case : loose_key);
    if (kind == Kind::store)
      for (const auto& [group, spellings] : spellings_of(site, kind, loose_key))
        warn_of_spellings(site, kind, spellings, " is taken to be another one than ");
    const auto given = [&](const Host& host) { return !host.of(kind).empty(); };
    if (std::any_of(site.hosts.begin(), site.hosts.end(), given)) site.kinds.insert(kind);
    if (const auto hosts = hosts_without(site, kind); !hosts.empty())
      site.warnings.push_back(
          std::string("no ") + to_text(kind) + " is given for " + listed(hosts) +
          (kind == Kind::store
               ? ", so they are taken to share a store of their own"
               : ", so they are taken to share none, and the plan may not be safe") +
          "; give a value for each host, also where a spreadsheet has merged cells");
  }
}

std::vector<std::string> hosts_without(const Site& site, Kind kind) {
  std::vector<std::string> names;
  if (!site.kinds.contains(kind)) return names;
  for (const auto& host : site.hosts)
    if (host.of(kind).empty()) names.push_back(host.name);
  std::sort(names.begin(), names.end(), in_order);
  return names;
}

}  // namespace wardom::split
