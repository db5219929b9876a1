// The state volume, from the host that this runs on.
#pragma once

#include <string>

#include "agents/wardomctl/setup/messages.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::setup {

// These two change nothing.
Result<VolumeView> view_volume(const std::string& path);
Result<Disks> empty_disks();

// Error: anything but zeros is where the volume is to be.
Result<void> format_empty_volume(const VolumeOrder& order);
// Until this host reads the volume with `order.uuid` at `order.path`.
Result<void> await_volume(const VolumeOrder& order);

}  // namespace wardom::setup
