// Parts of messages.
#pragma once

#include <string>
#include <vector>

#include "libha/adapters/volume/disk/hold.hpp"

namespace wardom::volume_admin {

// "n3 (slot 3)"
std::string host_label(const disk::Holder& host);
// Of a held volume: "for the move to /dev/sdb"
std::string hold_purpose(const VolumeState& state);
// "it is in use", "it was moved to /dev/sdb"
std::string describe_use(const VolumeState& state);

}  // namespace wardom::volume_admin
