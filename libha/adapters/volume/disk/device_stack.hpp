// The block devices under a path, as sysfs shows them.
#pragma once

#include <string>
#include <vector>

namespace wardom::disk {

// These take a block device, a file, or a file that does not exist yet.

// Why this host's own copies of it may part, as a sentence; empty: it keeps none. Hosts would prove
// one another dead, each on its own copy of the state volume.
std::string why_may_split(const std::string& path, const std::string& sysfs = "/sys");
// What to use instead.
inline constexpr const char* kStorageWithOneCopy = "a single LUN, a file on NFS, or a Ceph image";

// The names of dm-multipath's maps.
std::vector<std::string> multipath_maps_under(const std::string& path,
                                              const std::string& sysfs = "/sys");

}  // namespace wardom::disk
