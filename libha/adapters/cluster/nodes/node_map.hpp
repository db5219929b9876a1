// Matches Corosync's nodes, whose names Pacemaker uses, with the hosts of wardom.toml. Pure.
//
// A node is the host that has its node id. Its name and addresses are cross-checks: where they
// point to another host, two of the three must agree, or the node is no host at all; only a host's
// exact name counts alone, where no address speaks against it. Fencing rests on this, so a doubt is
// an error and never a guess.
#pragma once

#include <string>
#include <vector>

#include "libha/adapters/cluster/corosync_conf/node_list.hpp"
#include "libha/config/config.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/model/problem.hpp"

namespace wardom {

// Pacemaker ignores letter case in node names.
bool same_name(const std::string& one, const std::string& other);

class NodeMap {
 public:
  // `config` and `self` must outlive the map. An empty list: Corosync's nodes are not known.
  NodeMap(const Config& config, const HostConfig& self, corosync_conf::NodeList nodes);

  // False for an empty list, and for a one-node ring in a larger domain, as a fresh installation of
  // Corosync has: its node id is the same on every machine and identifies no host.
  [[nodiscard]] bool usable() const;
  // The host of this domain that Pacemaker means by a node name. A name that no node has must be a
  // host's own. The error says what contradicts what.
  [[nodiscard]] Result<const HostConfig*> host_of(const std::string& node_name) const;
  // The names of nodes that are hosts of this domain and are called otherwise in wardom.toml.
  [[nodiscard]] std::vector<std::string> aliases() const;
  // Where the list and the domain differ: problems, and notes on what works all the same.
  [[nodiscard]] std::vector<core::Problem> findings() const;
  // Why nodes cannot be matched although they point to hosts of this domain.
  [[nodiscard]] std::vector<std::string> contradictions() const;

 private:
  struct Match {
    corosync_conf::ListedNode node;
    const HostConfig* by_id{nullptr};
    const HostConfig* by_name{nullptr};
    const HostConfig* by_address{nullptr};
    const HostConfig* host{nullptr};  // the result
    std::string doubt;                // why there is none; empty: nothing points to a host
  };

  [[nodiscard]] Match match(corosync_conf::ListedNode node) const;
  void drop_rivals();
  [[nodiscard]] bool is_member(const HostConfig* host) const;
  [[nodiscard]] bool concerns_domain(const Match& match) const;
  [[nodiscard]] std::string missing_hosts() const;

  const Config* config_;
  const HostConfig* self_;
  std::vector<Match> matches_;
};

}  // namespace wardom
