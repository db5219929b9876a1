// The file in which wardomd leaves the disks of all protected guests for the libvirt hook. Pure.
//
// After the first line, one line per disk, with tabs between the fields: the guest's UUID and name,
// r, w or s (Access), qcow2 or -, the source, and each key. Control characters and % are %XX.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libha/features/guests/disks/guest_disks.hpp"

namespace wardom::guestdisks {

inline constexpr std::string_view kDiskListLine = "wardom disks 1";
// Its path is that of the list of protected guests, with this behind it.
inline constexpr const char* kDiskListSuffix = "-disks";

std::string encode_disk_list(std::span<const GuestDisks> guests);
// nullopt: damaged, or of another version. An empty file, which a crash may leave, lists nothing.
std::optional<std::vector<GuestDisks>> decode_disk_list(const std::string& text);

// Another file, with this behind the list's path, has a line for each route: its fsid, a tab, and
// the route. What is damaged in it is not known.
inline constexpr const char* kClusterListSuffix = "-ceph";
std::string encode_clusters(const Clusters& clusters);
Clusters decode_clusters(const std::string& text);

}  // namespace wardom::guestdisks
