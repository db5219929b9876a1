// Adds a host to a domain's corosync.conf the way its other nodes stand there. Pure.
#pragma once

#include <string>

#include "libha/config/config.hpp"

namespace wardom::split {

// Each link of the new node gets what the other nodes have on it: the `mgmt` address, the `storage`
// address or the host's name. An empty ring gets `mgmt` on link 0 and `storage` on link 1. `config`
// has the host and the other nodes. Error: the ring's links cannot be followed, and what to do.
Result<std::string> with_host(const std::string& ring, const HostConfig& host,
                              const Config& config);

}  // namespace wardom::split
