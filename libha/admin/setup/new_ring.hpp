// A corosync.conf for hosts that have none, or only the one of Corosync's package. Pure.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/setup/cluster.hpp"
#include "libha/admin/setup/options.hpp"
#include "libha/admin/setup/plan.hpp"

namespace wardom::setup {

inline constexpr const char* kRingKeyFile = "/etc/corosync/authkey";

// By --host and --cluster. The same options give the same text.
Result<std::string> new_corosync_conf(const Options& options);

// The file lists no other host, so no cluster depends on it.
bool is_unconfigured(const std::string& corosync_conf);

// Makes the facts of each unconfigured host what they will be once it has the ring's file, and
// returns the step that writes it. `keys`: each host's kRingKeyFile. Without calls if all have it.
Step adopt_ring(const Ring& ring, const std::vector<FileContents>& keys,
                const std::string& fresh_key, std::vector<Result<HostFacts>>& facts);

}  // namespace wardom::setup
