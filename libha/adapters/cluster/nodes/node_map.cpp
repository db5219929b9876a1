#include "libha/adapters/cluster/nodes/node_map.hpp"

#include <arpa/inet.h>
#include <strings.h>

#include <algorithm>
#include <array>
#include <utility>

namespace wardom {
namespace {

using corosync_conf::ListedNode;

constexpr const char* kAlignNodes =
    "give each node in corosync.conf the id and the addresses that its host has in wardom.toml, "
    "and restart corosync";

std::string short_name(const std::string& name) { return name.substr(0, name.find('.')); }

// As wardom.toml's addresses are spelled. Empty: not an IP address.
std::string canonical_address(const std::string& text) {
  for (const int family : {AF_INET, AF_INET6}) {
    in6_addr binary{};
    std::array<char, INET6_ADDRSTRLEN> spelled{};
    if (::inet_pton(family, text.c_str(), &binary) == 1 &&
        ::inet_ntop(family, &binary, spelled.data(), spelled.size()) != nullptr)
      return spelled.data();
  }
  return {};
}

// Without a name in the nodelist, Pacemaker takes the first address if that is a host name.
std::string name_of(const ListedNode& node) {
  if (!node.name.empty() || node.addresses.empty()) return node.name;
  return canonical_address(node.addresses.front()).empty() ? node.addresses.front() : "";
}

bool has_ip_address(const ListedNode& node) {
  return std::ranges::any_of(node.addresses,
                             [](const auto& one) { return !canonical_address(one).empty(); });
}

std::string describe(const ListedNode& node) {
  return "node " + (node.name.empty() ? "" : "\"" + node.name + "\" ") + "(id " +
         std::to_string(node.id) + ")";
}

// nullptr: no host is like that, or several are.
template <class Predicate>
const HostConfig* only_host(const Config& config, Predicate is_like) {
  if (std::ranges::count_if(config.hosts, is_like) != 1) return nullptr;
  return &*std::ranges::find_if(config.hosts, is_like);
}

const HostConfig* host_named_like(const Config& config, const std::string& name) {
  if (const auto* exact = config.find_host(name)) return exact;
  const auto* any_case =
      only_host(config, [&](const HostConfig& host) { return same_name(host.name, name); });
  if (any_case != nullptr) return any_case;
  return only_host(config, [&](const HostConfig& host) {
    return same_name(host.name, short_name(name)) || same_name(short_name(host.name), name);
  });
}

std::vector<const HostConfig*> hosts_at(const Config& config, const ListedNode& node) {
  std::vector<std::string> addresses(node.addresses.size());
  std::ranges::transform(node.addresses, addresses.begin(), canonical_address);
  std::vector<const HostConfig*> found;
  // pcs writes host names as addresses.
  std::vector<const HostConfig*> named;
  for (const auto& address : node.addresses)
    if (canonical_address(address).empty()) named.push_back(host_named_like(config, address));
  for (const auto& host : config.hosts)
    if (std::ranges::contains(addresses, host.mgmt) ||
        std::ranges::contains(addresses, host.storage) || std::ranges::contains(named, &host))
      found.push_back(&host);
  return found;
}

void append(std::string& list, const std::string& item) {
  list += (list.empty() ? "" : ", ") + item;
}

}  // namespace

bool same_name(const std::string& one, const std::string& other) {
  return ::strcasecmp(one.c_str(), other.c_str()) == 0;
}

NodeMap::NodeMap(const Config& config, const HostConfig& self, corosync_conf::NodeList nodes)
    : config_(&config), self_(&self) {
  for (auto& node : nodes) matches_.push_back(match(std::move(node)));
  drop_rivals();
}

NodeMap::Match NodeMap::match(ListedNode node) const {
  Match found;
  node.name = name_of(node);
  if (node.id <= kMaxHostId)
    found.by_id = config_->find_host(HostId{static_cast<std::uint16_t>(node.id)});
  if (!is_member(found.by_id)) found.by_id = nullptr;  // each ring may count its nodes from 1
  if (!node.name.empty()) found.by_name = host_named_like(*config_, node.name);
  const auto addressed = hosts_at(*config_, node);
  if (addressed.size() == 1) found.by_address = addressed.front();
  found.node = std::move(node);

  if (found.by_address != nullptr) {
    if (found.by_address == found.by_id || found.by_address == found.by_name)
      found.host = found.by_address;
  } else if (addressed.empty()) {
    found.host = config_->find_host(found.node.name);
    if (found.host == nullptr && (found.by_name == nullptr || found.by_name == found.by_id))
      found.host = found.by_id;
  }
  if (found.host != nullptr) return found;

  std::string signs;
  if (found.by_id != nullptr) append(signs, "the id of " + found.by_id->name);
  if (found.by_name != nullptr) append(signs, "the name of " + found.by_name->name);
  for (const auto* host : addressed) append(signs, "an address of " + host->name);
  if (!signs.empty())
    found.doubt = describe(found.node) + " matches no single host: it has " + signs;
  return found;
}

// An id alone does not make a node a host whose name or address another node has. Nor does it count
// in a ring that is numbered otherwise, or where only this node is at a foreign address.
void NodeMap::drop_rivals() {
  for (auto& one : matches_) {
    if (one.host == nullptr || one.by_name == one.host || one.by_address == one.host) continue;
    const auto rival = std::ranges::find_if(matches_, [&](const Match& other) {
      return other.by_name == one.host || other.by_address == one.host;
    });
    const auto misnumbered = std::ranges::find_if(matches_, [](const Match& other) {
      const auto* host = other.by_address != nullptr ? other.by_address : other.by_name;
      return host != nullptr && host != other.by_id;
    });
    const auto at_host_ip = std::ranges::find_if(matches_, [](const Match& other) {
      return other.by_address != nullptr && has_ip_address(other.node);
    });
    std::string but;
    if (rival != matches_.end())
      but = describe(rival->node) + " has its name or address";
    else if (misnumbered != matches_.end())
      but = describe(misnumbered->node) + " does not have its host's id";
    else if (at_host_ip != matches_.end() && has_ip_address(one.node))
      but = "not its address, as " + describe(at_host_ip->node) + " has";
    if (but.empty()) continue;
    one.doubt = describe(one.node) + " has the id of " + one.host->name + ", but " + but;
    one.host = nullptr;
  }
}

bool NodeMap::is_member(const HostConfig* host) const {
  return host != nullptr && host->domain == self_->domain;
}

bool NodeMap::concerns_domain(const Match& match) const {
  return is_member(match.by_id) || is_member(match.by_name) || is_member(match.by_address);
}

bool NodeMap::usable() const {
  return matches_.size() > 1 || matches_.size() == config_->members(self_->domain).size();
}

Result<const HostConfig*> NodeMap::host_of(const std::string& node_name) const {
  const auto* host = config_->find_host(node_name);
  const auto is_called = [&](const Match& one) { return same_name(one.node.name, node_name); };
  const auto nodes = usable() ? std::ranges::count_if(matches_, is_called) : 0;
  const auto shown = "\"" + node_name.substr(0, kMaxNameBytes) + "\"";
  if (nodes > 1) return failure("several of corosync's nodes are called " + shown);
  if (nodes == 1) {
    const auto& found = *std::ranges::find_if(matches_, is_called);
    if (!found.doubt.empty()) return failure(found.doubt + "; " + kAlignNodes);
    host = found.host;
  }
  if (is_member(host)) return host;
  return failure("wardom.toml names no host " + shown + " in the domain of " + self_->name +
                 ", and no node of that name has the id of one");
}

std::vector<std::string> NodeMap::aliases() const {
  std::vector<std::string> names;
  for (const auto& one : matches_)
    if (usable() && is_member(one.host) && !one.node.name.empty() &&
        !is_member(config_->find_host(one.node.name)))
      names.push_back(one.node.name);
  return names;
}

std::vector<std::string> NodeMap::contradictions() const {
  std::vector<std::string> doubts;
  for (const auto& one : matches_)
    if (usable() && !one.doubt.empty() && concerns_domain(one))
      doubts.push_back(one.doubt + "; " + kAlignNodes);
  return doubts;
}

std::string NodeMap::missing_hosts() const {
  std::string names;
  for (const auto* host : config_->members(self_->domain))
    if (std::ranges::none_of(matches_, [&](const Match& one) { return one.by_id == host; }))
      append(names, host->name + " (id " + std::to_string(host->id.value) + ")");
  return names;
}

std::vector<core::Problem> NodeMap::findings() const {
  if (matches_.empty()) return {};
  const auto here = core::about(self_->id);
  if (!usable())
    return {
        {"ring-is-not-domain/alone"_problem, here, {{"node", describe(matches_.front().node)}}}};
  std::vector<core::Problem> found;
  if (const auto missing = missing_hosts(); !missing.empty())
    found.push_back({"ring-is-not-domain"_problem, here, {{"missing", missing}}});
  std::string foreign;
  std::string renamed;
  for (const auto& one : matches_) {
    if (!concerns_domain(one) || (one.host != nullptr && !is_member(one.host)))
      append(foreign, describe(one.node));
    else if (one.host == nullptr)
      found.push_back({"node-mismatch"_problem, here, {{"doubt", one.doubt}}});
    else if (one.host != one.by_id)
      found.push_back(
          {"node-mismatch/id"_problem,
           here,
           {{"node", describe(one.node)}, {"match", one.host->name}, {"id", one.host->id.value}}});
    else if (one.by_name != nullptr && one.by_name != one.host)
      found.push_back({"node-mismatch/name"_problem,
                       here,
                       {{"node", describe(one.node)},
                        {"match", one.host->name},
                        {"namesake", one.by_name->name}}});
    else if (!one.node.name.empty() && one.node.name != one.host->name)
      append(renamed, describe(one.node) + " is " + one.host->name);
  }
  if (!foreign.empty())
    found.push_back({"nodes-outside-domain"_problem, here, {{"nodes", foreign}}});
  if (!renamed.empty()) found.push_back({"node-names-differ"_problem, here, {{"nodes", renamed}}});
  return found;
}

}  // namespace wardom
