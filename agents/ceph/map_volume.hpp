// Has the kernel map the state volume, for wardom-ceph-map.service.
#pragma once

#include <string>

#include "libha/core/base/result.hpp"

namespace wardom::ceph {

// Returns what was done. Nothing is, unless volume.path is udev's name for ceph.volume.
Result<std::string> map_volume(const std::string& config_file);

}  // namespace wardom::ceph
