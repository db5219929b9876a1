#include "domain-split/ring.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "libha/adapters/cluster/corosync_conf/device_section.hpp"
#include "libha/base/input/text.hpp"
#include "libha/config/values.hpp"

namespace wardom::split {
namespace {

using corosync_conf::RingNode;

enum class LinkUse { mgmt, storage, name };
using LinkUses = std::map<unsigned, LinkUse>;  // by link

const std::string& address_for(const HostConfig& host, LinkUse use) {
  if (use == LinkUse::name) return host.name;
  return use == LinkUse::mgmt ? host.mgmt : host.storage;
}

std::string comparable(const std::string& address) {
  return canonical_address(address).value_or(input::lower_case(address));
}

Result<LinkUses> link_uses(const RingNode& node, const HostConfig& host) {
  LinkUses uses;
  for (const auto& [link, address] : node.links) {
    for (const auto use : {LinkUse::mgmt, LinkUse::storage, LinkUse::name})
      if (comparable(address) == comparable(address_for(host, use))) uses.emplace(link, use);
    if (!uses.contains(link))
      return failure("ring" + std::to_string(link) + "_addr of " + host.name + " is " +
                     input::printable(address) +
                     ", which is neither its `mgmt` nor its `storage` nor its name in wardom.toml");
  }
  if (uses.empty()) return failure(host.name + " has no ring0_addr");
  return uses;
}

// What all nodes that wardom.toml knows have in common, if `added` can have it too.
Result<LinkUses> common_link_uses(const std::vector<RingNode>& nodes, const HostConfig& added,
                                  const Config& config) {
  if (nodes.empty()) return LinkUses{{0, LinkUse::mgmt}, {1, LinkUse::storage}};
  const HostConfig* first = nullptr;
  LinkUses common;
  for (const auto& node : nodes) {
    const auto* host = node.id > kMaxHostId
                           ? nullptr
                           : config.find_host(HostId{static_cast<std::uint16_t>(node.id)});
    if (host == nullptr) continue;
    const auto uses = link_uses(node, *host);
    if (!uses) return uses.error();
    if (first == nullptr) {
      first = host;
      common = uses.value();
    }
    if (uses.value() != common)
      return failure(first->name + " and " + host->name + " have different networks on a link");
  }
  if (first == nullptr) return failure("no nodeid is the id of a host in wardom.toml");
  const auto is_ipv6 = [](const std::string& text) { return text.contains(':'); };
  for (const auto& [link, use] : common)
    if (is_ipv6(address_for(*first, use)) != is_ipv6(address_for(added, use)))
      return failure("link " + std::to_string(link) + " cannot have both IPv4 and IPv6, as " +
                     address_for(*first, use) + " and " + address_for(added, use) + " are");
  return common;
}

// A node that has the name or an address of `added`, under another id.
const RingNode* clashing_node(const std::vector<RingNode>& nodes, const RingNode& added) {
  for (const auto& node : nodes) {
    if (comparable(node.name) == comparable(added.name)) return &node;
    for (const auto& theirs : node.links)
      for (const auto& ours : added.links)
        if (comparable(theirs.second) == comparable(ours.second)) return &node;
  }
  return nullptr;
}

}  // namespace

Result<std::string> with_host(const std::string& ring, const HostConfig& host,
                              const Config& config) {
  const auto nodes = corosync_conf::ring_nodes(ring);
  if (!nodes) return nodes.error();
  RingNode added{host.name, host.id.value, {}};
  const auto has_its_id = [&](const RingNode& node) { return node.id == added.id; };
  if (std::any_of(nodes.value().begin(), nodes.value().end(), has_its_id))
    return corosync_conf::with_node(ring, added);  // keeps that node, or refuses
  const auto uses = common_link_uses(nodes.value(), host, config);
  if (!uses)
    return failure(uses.error().message + ", so the links of " + host.name +
                   " cannot be derived; correct that, or add a node with \"name: " + host.name +
                   "\" and \"nodeid: " + std::to_string(added.id) +
                   "\" to this file yourself and run this again; nothing was written");
  for (const auto& [link, use] : uses.value()) added.links[link] = address_for(host, use);
  if (const auto* other = clashing_node(nodes.value(), added))
    return failure("the node with nodeid " + std::to_string(other->id) +
                   " has the name or an address of " + host.name + ", whose id is to be " +
                   std::to_string(added.id) + "; take it out, or give it that nodeid");
  return corosync_conf::with_node(ring, added);
}

}  // namespace wardom::split
