// corosync.conf on the hosts of a running ring.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/hosts/local_domain.hpp"
#include "libha/admin/setup/cluster.hpp"

namespace wardom::host_admin {

Outcome<setup::Ring> own_ring();

// Error: one of the hosts has neither of the two files, but for comments and layout.
Outcome<void> check_ring_files(LocalDomain& domain, const std::vector<const HostConfig*>& hosts,
                               const std::string& before, const std::string& after);

// Gives the hosts that file, this host last, and has Corosync read it. Each keeps its old one with
// the date appended.
Outcome<void> change_ring(LocalDomain& domain, std::vector<const HostConfig*> hosts,
                          const std::string& text);
Outcome<void> put_ring_file(LocalDomain& domain, const HostConfig& host, const std::string& text);

}  // namespace wardom::host_admin
