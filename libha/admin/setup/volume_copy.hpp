// Tells the state volume from a clone or a snapshot of it, which has its UUID and older owners.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/setup/cluster.hpp"
#include "libha/admin/setup/hosts.hpp"
#include "libha/config/config.hpp"

namespace wardom::setup {

// `views`: of `config.volume.path`, by each host. Error: a host's own wardom.toml, or that of its
// running keeper, leads to the same volume on other storage. If what the keeper's names is gone,
// that is an error too; if what the other names is, a note is returned.
Result<std::string> check_is_no_copy(const Cluster& cluster, Hosts& hosts, const Config& config,
                                     const std::vector<VolumeView>& views);

}  // namespace wardom::setup
