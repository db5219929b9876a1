// The state volume, from the host that this runs on.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "libha/adapters/volume/disk/volume_file.hpp"
#include "libha/admin/setup/messages.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::setup {

// The tables of guests, which are large, are read only if some slot `needs_guests`.
std::vector<UsedSlot> read_used_slots(const disk::VolumeFile& volume,
                                      const std::function<bool(const UsedSlot&)>& needs_guests);
// See VolumeView::store. Empty: the path leads nowhere.
std::string store_of(const std::string& path);

// These three change nothing.
Result<VolumeView> view_volume(const std::string& path);
Result<Disks> empty_disks();
// Error: anything but zeros is where the volume is to be.
Result<void> check_room_is_zeros(const VolumeOrder& order);

// Looks again whether it is unused, and zeros.
Result<void> format_empty_volume(const VolumeOrder& order);
// Until this host reads the volume with `order.uuid` at `order.path`.
Result<void> await_volume(const VolumeOrder& order);

}  // namespace wardom::setup
