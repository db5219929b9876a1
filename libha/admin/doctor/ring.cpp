// Corosync's ring, and how its nodes match the domain's hosts.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <sstream>
#include <utility>

#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/adapters/cluster/nodes/node_map.hpp"
#include "libha/admin/doctor/checks.hpp"
#include "libha/features/problems/catalogue/speaker.hpp"

namespace wardom::doctor {
namespace {

// From Debian 12's to Debian 13's.
constexpr std::array<std::string_view, 3> kTestedCorosyncs{"3.1.7", "3.1.8", "3.1.9"};

std::uint32_t number_at(const std::string& text, std::size_t offset) {
  return static_cast<std::uint32_t>(std::strtoul(text.c_str() + offset, nullptr, 10));
}

std::string node_label(const corosync_conf::ListedNode& node) {
  return node.name.empty() ? "node " + std::to_string(node.id) : node.name;
}

// Each node's id, name and addresses, whatever their order in the list.
std::set<std::string> node_descriptions(const corosync_conf::NodeList& nodes) {
  std::set<std::string> all;
  for (const auto& node : nodes) {
    auto text = std::to_string(node.id) + " " + node.name;
    for (const auto& address : std::set(node.addresses.begin(), node.addresses.end()))
      text += " " + address;
    all.insert(text);
  }
  return all;
}

// Of the key "stats.knet.node2.link0.connected".
void add_link_down(const std::string& key, RingFacts& ring) {
  constexpr std::string_view kNode = "stats.knet.node";
  constexpr std::string_view kLink = ".link";
  const auto link = key.find(kLink);
  if (key.starts_with(kNode) && key.ends_with(".connected") && link != std::string::npos)
    ring.links_down[number_at(key, kNode.size())].insert(number_at(key, link + kLink.size()));
}

void add_node_findings(const Setup& setup, const corosync_conf::NodeList& nodes,
                       const std::string& where, CheckResult& result) {
  for (const auto& problem : NodeMap(setup.config, setup.self, nodes).findings()) {
    auto finding = finding_of(catalogue::Speaker{setup.config, setup.self.id}.show(problem));
    finding.where = where;
    if (!std::ranges::contains(result.findings, finding.what, &Finding::what))
      result.findings.push_back(std::move(finding));
  }
}

}  // namespace

// Its lines read "nodelist.node.0.name (str) = n1".
RingFacts ring_in(const std::string& cmapctl_output) {
  constexpr std::string_view kNodes = "nodelist.node.";
  constexpr std::string_view kMembers = "runtime.members.";
  RingFacts ring;
  std::string own_position;
  std::map<std::string, corosync_conf::ListedNode> by_position;
  std::istringstream lines(cmapctl_output);
  for (std::string line; std::getline(lines, line);) {
    const auto equals = line.find(" = ");
    if (equals == std::string::npos) continue;
    const auto key = line.substr(0, line.find(' '));
    const auto value = line.substr(equals + 3);
    const auto last_dot = key.rfind('.');
    if (key.starts_with(kNodes))
      by_position[key.substr(0, last_dot)].set(key.substr(last_dot + 1), value);
    if (key == "nodelist.local_node_pos") own_position = std::string(kNodes) + value;
    if (value == "0") add_link_down(key, ring);
    if (key.starts_with(kMembers) && key.ends_with(".status") && value == "joined")
      ring.joined.insert(number_at(key, kMembers.size()));
  }
  if (by_position.contains(own_position)) ring.own_id = by_position[own_position].id;
  for (auto& [position, node] : by_position) ring.nodes.push_back(std::move(node));
  return ring;
}

// It begins with "Corosync Cluster Engine, version '3.1.9'".
std::string corosync_version_in(const std::string& version_output) {
  const auto open = version_output.find('\'');
  const auto close = version_output.find('\'', open + 1);
  return close == std::string::npos ? "" : version_output.substr(open + 1, close - open - 1);
}

CheckResult judge_ring(const RingFacts& ring, std::size_t hosts) {
  if (!ring.error.empty())
    return failed("", ring.error,
                  "see `systemctl status corosync` and `journalctl -u corosync`, and start it");
  CheckResult result{"corosync has quorum; its ring has " + counted(ring.nodes.size(), "node")};
  std::vector<std::string> absent;
  std::vector<std::string> single_link;
  std::map<unsigned, std::vector<std::string>> unreached;  // by link
  for (const auto& node : ring.nodes) {
    if (!ring.joined.contains(node.id)) absent.push_back(node_label(node));
    if (node.addresses.size() < 2) single_link.push_back(node_label(node));
    if (node.id != ring.own_id && ring.joined.contains(node.id) &&
        ring.links_down.contains(node.id))
      for (const auto link : ring.links_down.at(node.id))
        unreached[link].push_back(node_label(node));
  }
  if (ring.nodes.size() < hosts)
    result.fail("",
                "corosync knows " + counted(ring.nodes.size(), "node") + ", and the domain has " +
                    counted(hosts, "host"),
                "put the domain's corosync.conf on this host, and restart corosync");
  if (!absent.empty())
    result.fail(listed(absent), "not in corosync's ring",
                "if that host is down, bring it up. Otherwise start corosync there; if it runs, "
                "see `corosync-cfgtool -s` for its links");
  if (ring.quorate != true)
    result.fail("", ring.quorate ? "corosync has no quorum" : "corosync does not tell its quorum",
                "see `corosync-quorumtool -s` and `wardomctl quorum status`");
  for (const auto& [link, nodes] : unreached)
    result.warn(listed(nodes), "not reached on corosync's link " + std::to_string(link),
                "see `corosync-cfgtool -s`, then that network and its firewall");
  if (!single_link.empty())
    result.warn(listed(single_link), "only one corosync link, whose loss breaks the ring",
                "give each node a ring0_addr and a ring1_addr in corosync.conf");
  if (!ring.version.empty() && !std::ranges::contains(kTestedCorosyncs, ring.version))
    result.warn("",
                "Wardom is not tested with corosync " + ring.version + "; nothing is switched off",
                "try a failover with a guest that does not matter");
  return result;
}

CheckResult judge_names(const Setup& setup, const RingFacts& ring,
                        const Result<corosync_conf::NodeList>& in_file) {
  const std::string file = corosync_conf::kCorosyncConf;
  const std::string install = "put the domain's corosync.conf on this host";
  CheckResult result{ring.nodes.empty()
                         ? "the nodes of corosync.conf match the hosts of wardom.toml"
                         : "corosync's nodes match the hosts of wardom.toml"};
  add_node_findings(setup, ring.nodes, "", result);
  if (!in_file) {
    result.findings.push_back(failure_from(in_file.error(), install));
    return result;
  }
  if (in_file.value().empty()) result.fail(file, "has no nodelist", install);
  add_node_findings(setup, in_file.value(), file, result);
  if (!ring.nodes.empty() && node_descriptions(ring.nodes) != node_descriptions(in_file.value()))
    result.warn(
        file, "its nodelist is not that of the running corosync",
        "once the file is right on all hosts, run `corosync-cfgtool -R` or restart corosync");
  return result;
}

}  // namespace wardom::doctor
