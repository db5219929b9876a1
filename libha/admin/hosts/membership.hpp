// `wardomctl host add` and `host remove`. Each checks all that it can first, and can be run again
// wherever it has stopped.
//
// The quorum device does not vote while Corosync has a node that wardom.toml lacks. So a host comes
// into wardom.toml before the ring, and leaves the ring first.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/hosts/host_entry.hpp"
#include "libha/admin/hosts/local_domain.hpp"

namespace wardom::host_admin {

struct MembershipResult {
  unsigned id{0};
  std::vector<std::string> notes{};  // what is left for the person to do
};

// `entry`: without its domain, and with id 0 for the lowest one that was never used.
Outcome<MembershipResult> add_host(const CommonOptions& options, HostEntry entry);
// `restart`: as for `host maintenance on`.
Outcome<MembershipResult> remove_host(const CommonOptions& options, const std::string& name,
                                      bool restart);

}  // namespace wardom::host_admin
