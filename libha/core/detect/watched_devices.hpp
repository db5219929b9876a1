// Another domain polls a host's power devices only once that host is silent, so it has no reading
// `on` from before. The slots of the host's own domain stand in for that (decision 0093). Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

// Equal where two wardom.toml name the same members, and the same devices for them.
std::uint64_t devices_digest(const std::vector<HostId>& members,
                             const std::map<HostId, std::string>& bmc_names,
                             const std::map<HostId, std::vector<OutletSetSettings>>& outlets);

// For the own slot: the devices whose reading `off` this host would believe now.
WatchedDevices watched_devices(const Evidence& evidence, std::uint64_t digest, Instant now);

}  // namespace wardom::core
