#include "libha/features/status/link_problems.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "libha/base/text/join.hpp"
#include "libha/features/status/flap_watch.hpp"
#include "libha/features/status/overview.hpp"

namespace wardom::daemon {
namespace {

using Neighbours = std::map<HostId, std::vector<HostId>>;

Neighbours neighbours_of(const HostPairs& pairs) {
  Neighbours all;
  for (const auto& [a, b] : pairs) {
    all[a].push_back(b);
    all[b].push_back(a);
  }
  return all;
}

// Who hears whom on each link, of this host and those that it hears.
struct Hearing {
  HostId host;
  std::size_t index;
  MemberSet mgmt;
  MemberSet storage;
};

std::vector<Hearing> hearing_of(const Sight& sight, Instant now) {
  const auto& evidence = sight.loop.member().evidence();
  const auto own_members = told_digest(sight.config, sight.self.domain) >> 32;
  std::vector<Hearing> all;
  for (const HostId host : evidence.members()) {
    const auto& peer = evidence.of(host);
    Hearing one{host, evidence.index_of(host), {}, {}};
    if (host == sight.self.id) {
      one.mgmt = evidence.fresh_on(Link::mgmt, now);
      one.storage = evidence.fresh_on(Link::storage, now);
    } else if (!peer.heard(now, evidence.timing())) {
      continue;
    } else if (peer.beats.newest->config_digest >> 32 == own_members) {  // else other numbering
      one.mgmt = peer.beats.newest->sees_mgmt;
      one.storage = peer.beats.newest->sees_storage;
    }
    all.push_back(one);
  }
  return all;
}

// Those that hear each other on the other link only.
HostPairs lost_pairs(const std::vector<Hearing>& all, Link link) {
  HostPairs pairs;
  for (const auto& one : all) {
    const auto lost = link == Link::mgmt ? one.storage & ~one.mgmt : one.mgmt & ~one.storage;
    if (lost.none()) continue;
    for (const auto& other : all)
      if (lost.test(other.index)) pairs.insert(std::minmax(one.host, other.host));
  }
  return pairs;
}

core::Problem link_problem(const Sight& sight, core::ProblemId id, Link link,
                           const LinkFault& fault, const FlapRule& rule) {
  const bool mgmt = link == Link::mgmt;
  const Names names(sight);
  std::vector<std::string> peers;
  peers.reserve(fault.peers.size());
  for (const HostId host : fault.peers) peers.push_back(names.host_text(host));
  return {id,
          {fault.at},
          {{"network", mgmt ? "management" : "storage"},
           {"state", mgmt ? "mgmt-lost" : "storage-lost"},
           {"peers", some_names(peers)},
           {"pair", core::Flag{fault.at.size() == 2}},
           {"some", core::Flag{fault.at.size() <= 2}},
           {"all", core::Flag{fault.at.size() > 2}},
           {"port", sight.config.beats.port},
           {"how_often", rule.text()},
           quiet_time()}};
}

}  // namespace

std::vector<LinkFault> locate_faults(HostPairs pairs, std::size_t hosts) {
  std::vector<LinkFault> faults;
  while (!pairs.empty()) {
    const auto all = neighbours_of(pairs);
    const auto& [worst, peers] =
        *std::ranges::max_element(all, {}, [](const auto& one) { return one.second.size(); });
    const bool most_pairs = 4 * pairs.size() > 3 * (hosts * (hosts - 1) / 2);
    if (faults.empty() && hosts > 2 && most_pairs) {
      LinkFault network;
      for (const auto& one : all) network.at.push_back(one.first);
      return {network};
    }
    faults.push_back(peers.size() == 1 ? LinkFault{{worst, peers.front()}, {}}
                                       : LinkFault{{worst}, peers});
    std::erase_if(pairs, [at = worst](const auto& p) { return p.first == at || p.second == at; });
  }
  return faults;
}

void add_link_problems(const Sight& sight, std::vector<core::Problem>& list) {
  using wire::Sign;
  const auto now = sight.loop.now().at;
  const auto hearing = hearing_of(sight, now);
  std::map<Sign, HostPairs> observed;
  if (sight.overview != nullptr)
    for (const auto& [by, seen] : sight.overview->faults_observed(sight.loop.member(), now))
      observed[seen.sign].insert(std::minmax(by, seen.host));
  for (const Link link : {Link::mgmt, Link::storage}) {
    const bool mgmt = link == Link::mgmt;
    const auto add = [&](const HostPairs& pairs, core::ProblemId id, const FlapRule& rule) {
      const auto hosts = std::max(hearing.size(), neighbours_of(pairs).size());
      for (const auto& fault : locate_faults(pairs, hosts))
        list.push_back(link_problem(sight, id, link, fault, rule));
    };
    add(lost_pairs(hearing, link), "link-down"_problem, {});
    const auto& flapping = observed[mgmt ? Sign::mgmt_flaps : Sign::storage_flaps];
    add(flapping, "link-flapping"_problem, kLinkOutages);
    auto& lossy = observed[mgmt ? Sign::mgmt_lossy : Sign::storage_lossy];
    std::erase_if(lossy, [&](const auto& pair) { return flapping.contains(pair); });
    add(lossy, "link-loses-packets"_problem, kLostBeats);
  }
}

}  // namespace wardom::daemon
