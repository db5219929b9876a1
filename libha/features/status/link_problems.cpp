#include "libha/features/status/link_problems.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "libha/base/text/firewall.hpp"
#include "libha/features/status/flap_watch.hpp"
#include "libha/features/status/overview.hpp"
#include "libha/features/status/wording.hpp"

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

struct FaultWords {
  std::string before;
  std::string after;
  std::string remedy_ends;
};

core::Problem link_problem(const Names& names, const LinkFault& fault, const std::string& network,
                           const FaultWords& words) {
  const auto listed = [&](const std::vector<HostId>& hosts) {
    std::vector<std::string> all;
    all.reserve(hosts.size());
    for (const HostId host : hosts) all.push_back(names.host_text(host));
    return some_names(all);
  };
  const auto where = listed(fault.at);
  const bool pair = fault.at.size() == 2;
  const auto link = fault.at.size() == 1 ? "its " + network + " link to " + listed(fault.peers)
                    : pair               ? "the " + network + " link between them"
                                         : "the " + network + " network";
  const auto remedy = fault.at.size() > 2
                          ? "check that network's switches"
                          : "check that link's cable, interface and switch port on " + where;
  return {words.before + link + words.after, where, remedy + words.remedy_ends, false,
          core::Scope::viewpoint};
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
  const Names names(sight.config, sight.loop.member());
  const auto hearing = hearing_of(sight, now);
  std::map<Sign, HostPairs> observed;
  if (sight.overview != nullptr)
    for (const auto& [by, seen] : sight.overview->faults_observed(sight.loop.member(), now))
      observed[seen.sign].insert(std::minmax(by, seen.host));
  for (const Link link : {Link::mgmt, Link::storage}) {
    const bool mgmt = link == Link::mgmt;
    const auto add = [&](const HostPairs& pairs, const FaultWords& words) {
      const auto hosts = std::max(hearing.size(), neighbours_of(pairs).size());
      for (const auto& fault : locate_faults(pairs, hosts))
        list.push_back(link_problem(names, fault, mgmt ? "management" : "storage", words));
    };
    add(lost_pairs(hearing, link), {mgmt ? "mgmt-lost: " : "storage-lost: ", " is down",
                                    "; " + check_beat_port_text(sight.config.beats.port)});
    const auto& flapping = observed[mgmt ? Sign::mgmt_flaps : Sign::storage_flaps];
    add(flapping, {"", " is flapping: it went down " + kLinkOutages.text(), clears_text()});
    auto& lossy = observed[mgmt ? Sign::mgmt_lossy : Sign::storage_lossy];
    std::erase_if(lossy, [&](const auto& pair) { return flapping.contains(pair); });
    add(lossy, {"", " loses packets: heartbeats were lost " + kLostBeats.text(), clears_text()});
  }
}

}  // namespace wardom::daemon
