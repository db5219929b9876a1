#include "domain-split/split.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>
#include <set>

#include "domain-split/grouping.hpp"
#include "domain-split/losses.hpp"
#include "domain-split/names.hpp"
#include "domain-split/sizes.hpp"

namespace wardom::split {
namespace {

constexpr std::array kShared{Kind::network_switch, Kind::feed, Kind::rack};  // as Stand has them

std::string store_key(const std::vector<std::string>& names) {
  std::string text;
  for (const auto& name : names) text += (text.empty() ? "" : "+") + name;
  return text;
}

// What each of these hosts stands on alone, by numbers.
std::vector<Stand> stands_of(const Site& site, const std::vector<std::size_t>& hosts) {
  std::array<std::map<std::string, std::uint32_t>, kShared.size()> known;
  std::vector<Stand> stands;
  for (const auto at : hosts) {
    const auto& host = site.hosts[at];
    Stand stand;
    for (std::size_t i = 0; i < kShared.size(); ++i)
      if (const auto& things = host.of(kShared[i]); things.size() == 1)
        stand.on[i] = known[i]
                          .try_emplace(things.front(), static_cast<std::uint32_t>(known[i].size()))
                          .first->second;
    stands.push_back(stand);
  }
  return stands;
}

// Hosts on the switch or feed that has the most of them.
unsigned most_on_one(const std::vector<Stand>& stands) {
  std::map<std::pair<std::size_t, std::uint32_t>, unsigned> count;
  unsigned most = 0;
  for (const auto& stand : stands)
    for (std::size_t i = 0; i < 2; ++i)
      if (stand.on[i] != Stand::kNone) most = std::max(most, ++count[{i, stand.on[i]}]);
  return most;
}

std::string why_no_sizes(const Site& site, const std::string& store,
                         const std::vector<std::size_t>& hosts, const Policy& policy) {
  std::string names;
  for (std::size_t i = 0; i < std::min<std::size_t>(hosts.size(), 8); ++i)
    names += (i == 0 ? "" : ", ") + site.hosts[hosts[i]].name;
  if (hosts.size() > 8) names += ", ...";
  const auto count = static_cast<unsigned>(hosts.size());
  std::string text = (store.empty() ? "the site has " : "store " + store + " has ") +
                     std::to_string(count) + " hosts (" + names + "), which no domains of " +
                     std::to_string(policy.least) + " to " + std::to_string(policy.most) +
                     " hosts hold";
  if (count < kLeastHosts) return text + "; a guest needs another host that can take it over";
  // The nearest limits that hold them.
  auto other = policy;
  while (domain_sizes(count, 0, other).empty())
    if (other.least > kLeastHosts)
      --other.least;
    else
      ++other.most;
  return text + "; give other sizes, such as --sizes " + std::to_string(other.least) + "-" +
         std::to_string(other.most);
}

// How much of both domains one failure takes at most, in thousandths of the smaller share, and the
// sum over all failures, for what is equal by the first.
std::pair<unsigned, unsigned> common_risk(const Site& site, const Domain& a, const Domain& b) {
  std::pair<unsigned, unsigned> risk;
  for (const auto kind : kShared) {
    std::map<std::string, std::pair<unsigned, unsigned>> hosts;
    for (const auto at : a.hosts)
      if (const auto& on = site.hosts[at].of(kind); on.size() == 1) ++hosts[on.front()].first;
    for (const auto at : b.hosts)
      if (const auto& on = site.hosts[at].of(kind); on.size() == 1) ++hosts[on.front()].second;
    for (const auto& [thing, both] : hosts) {
      const auto share = [](unsigned some, std::size_t all) {
        return static_cast<unsigned>(1000 * some / all);
      };
      const auto least = std::min(share(both.first, a.hosts.size()),
                                  share(both.second, b.hosts.size()));
      risk.first = std::max(risk.first, least);
      risk.second += least;
    }
  }
  return risk;
}

// The domains of one store stand in a ring, in which each is guarded by those so many places on:
// every one guards as many as guard it, and none itself.
void name_guardians(const Site& site, std::vector<Domain>& all, std::size_t first) {
  const auto count = all.size() - first;
  std::vector<std::pair<std::pair<unsigned, unsigned>, std::size_t>> ways;
  for (std::size_t step = 1; step < count; ++step) {
    std::pair<unsigned, unsigned> risk;
    for (std::size_t i = 0; i < count; ++i) {
      const auto one = common_risk(site, all[first + i], all[first + (i + step) % count]);
      risk = {std::max(risk.first, one.first), risk.second + one.second};
    }
    ways.emplace_back(risk, step);
  }
  std::sort(ways.begin(), ways.end());
  for (std::size_t i = 0; i < count; ++i)
    for (std::size_t k = 0; k < std::min(kGuardians, ways.size()); ++k)
      all[first + i].guardians.push_back(first + (i + ways[k].second) % count);
}

// Hosts, by their place in the site, in the order of their names; by store.
using Stores = std::map<std::string, std::vector<std::size_t>>;

struct ByName {
  const Site& site;
  bool operator()(std::size_t a, std::size_t b) const {
    return in_order(site.hosts[a].name, site.hosts[b].name);
  }
  bool operator()(const Domain& a, const Domain& b) const {
    return (*this)(a.hosts.front(), b.hosts.front());
  }
};

Stores stores_of(const Site& site) {
  Stores stores;
  for (std::size_t i = 0; i < site.hosts.size(); ++i)
    stores[store_key(site.hosts[i].of(Kind::store))].push_back(i);
  for (auto& [store, hosts] : stores) std::sort(hosts.begin(), hosts.end(), ByName{site});
  return stores;
}

// Domains of these hosts alone; empty: no number of them fits the policy.
std::vector<Domain> domains_of(const Site& site, const std::vector<std::size_t>& hosts,
                               const Policy& policy) {
  const auto stands = stands_of(site, hosts);
  const auto sizes = domain_sizes(static_cast<unsigned>(hosts.size()), most_on_one(stands), policy);
  std::vector<Domain> domains;
  if (sizes.empty()) return domains;
  for (const auto& members : group(stands, sizes, policy.racks)) {
    Domain domain;
    for (const auto member : members) domain.hosts.push_back(hosts[member]);
    std::sort(domain.hosts.begin(), domain.hosts.end(), ByName{site});
    domains.push_back(std::move(domain));
  }
  std::sort(domains.begin(), domains.end(), ByName{site});
  return domains;
}

std::string too_many(const Site& site, std::size_t domains) {
  return "these would be " + std::to_string(domains) + " domains, and a cluster has " +
         std::to_string(kMaxDomains) + " at most; give more hosts to each, such as --size " +
         std::to_string((site.hosts.size() + kMaxDomains - 1) / kMaxDomains + 1);
}

// Switches and feeds that take the majority of this domain.
std::size_t takers(const Site& site, const Domain& domain) {
  std::size_t count = 0;
  for (const auto& loss : losses(site, {domain}))
    if (loss.is_single_point()) count += loss.taken.size();
  return count;
}

// How much more the domain's hosts stand on the same switches and feeds with this one: the growth
// of the sum of the squares of the hosts on each.
std::size_t added_crowding(const Site& site, const Domain& domain, std::size_t host) {
  std::size_t sum = 0;
  for (const auto kind : {Kind::network_switch, Kind::feed}) {
    const auto& on = site.hosts[host].of(kind);
    if (on.size() != 1) continue;
    ++sum;
    for (const auto at : domain.hosts) sum += site.hosts[at].of(kind) == on ? 2 : 0;
  }
  return sum;
}

// The domain that bears one host more best.
Domain* place_for(const Site& site, std::size_t host, std::vector<Domain>& domains,
                  const Policy& policy) {
  Domain* best = nullptr;
  std::pair<std::size_t, std::size_t> least;
  for (auto& domain : domains) {
    if (domain.hosts.size() >= policy.most) continue;
    const std::pair cost(added_crowding(site, domain, host), domain.hosts.size());
    if (best != nullptr && cost >= least) continue;
    best = &domain;
    least = cost;
  }
  return best;
}

// These hosts put into the domains that there are, one after another; empty: there is no room.
std::vector<Domain> with_all(const Site& site, const std::vector<std::size_t>& hosts,
                             std::vector<Domain> domains, const Policy& policy) {
  for (const auto host : hosts) {
    auto* domain = place_for(site, host, domains, policy);
    if (domain == nullptr) return {};
    domain->hosts.push_back(host);
    std::sort(domain->hosts.begin(), domain->hosts.end(), ByName{site});
  }
  return domains;
}

}  // namespace

Result<std::vector<Domain>> divide(const Site& site, const Policy& policy) {
  std::vector<Domain> domains;
  for (auto& [store, hosts] : stores_of(site)) {
    auto some = domains_of(site, hosts, policy);
    if (some.empty()) return failure(why_no_sizes(site, store, hosts, policy));
    const auto first = domains.size();
    std::move(some.begin(), some.end(), std::back_inserter(domains));
    name_guardians(site, domains, first);
  }
  if (domains.size() > kMaxDomains) return failure(too_many(site, domains.size()));
  for (std::size_t i = 0; i < domains.size(); ++i) domains[i].name = "d" + std::to_string(i + 1);
  return domains;
}

Result<std::vector<Domain>> extend(const Site& site, const Policy& policy) {
  std::vector<Domain> domains;
  std::set<std::string> names;
  for (const auto& host : site.hosts) names.insert(host.domain);
  std::size_t number = 0;
  const auto fresh_name = [&] {
    std::string name;
    do name = "d" + std::to_string(++number);
    while (names.contains(name));
    return name;
  };
  std::set<std::string> known;
  for (auto& [store, hosts] : stores_of(site)) {
    std::map<std::string, Domain> present;
    std::vector<std::size_t> fresh;
    for (const auto host : hosts) {
      const auto& name = site.hosts[host].domain;
      if (name.empty())
        fresh.push_back(host);
      else
        present[name].hosts.push_back(host);
    }
    std::vector<Domain> here;
    for (auto& [name, domain] : present) {
      if (!known.insert(name).second)
        return failure("domain " + name + " has hosts of two stores; all of a domain share theirs");
      domain.name = name;
      here.push_back(std::move(domain));
    }
    auto own = domains_of(site, fresh, policy);
    const bool good = !own.empty() && std::all_of(own.begin(), own.end(), [&](const Domain& one) {
      return takers(site, one) == 0;
    });
    // Beside the others, where that is better than domains that one switch or feed would take.
    auto mixed = good ? std::vector<Domain>{} : with_all(site, fresh, here, policy);
    if (!mixed.empty()) {
      here = std::move(mixed);
    } else if (!own.empty()) {
      for (auto& domain : own) domain.name = fresh_name();
      std::move(own.begin(), own.end(), std::back_inserter(here));
    } else if (here.empty()) {
      return failure(why_no_sizes(site, store, fresh, policy));
    } else if (!fresh.empty()) {
      return failure("host " + site.hosts[fresh.front()].name +
                     " finds no place: every domain has " + std::to_string(policy.most) +
                     " hosts; add as many as a new domain needs, " +
                     std::to_string(policy.least) + ", or raise --sizes");
    }
    const auto first = domains.size();
    std::move(here.begin(), here.end(), std::back_inserter(domains));
    std::sort(domains.begin() + static_cast<std::ptrdiff_t>(first), domains.end(),
              [](const Domain& a, const Domain& b) { return in_order(a.name, b.name); });
    name_guardians(site, domains, first);
  }
  if (domains.size() > kMaxDomains) return failure(too_many(site, domains.size()));
  return domains;
}

}  // namespace wardom::split
