// The cluster's nodes as a short-lived program finds them, with or without a running wardomd.
#pragma once

#include <string>

#include "libha/adapters/cluster/nodes/node_map.hpp"

namespace wardom::pacemaker {

// Ids and addresses come from that corosync.conf. If it is this host's own, the names come from
// Pacemaker where it answers: it knows nodes that the file leaves unnamed, and its names are the
// ones that the fencer means. A file that cannot be read gives a map without nodes.
NodeMap cluster_nodes(const Config& config, const HostConfig& self,
                      const std::string& corosync_conf_file);

}  // namespace wardom::pacemaker
