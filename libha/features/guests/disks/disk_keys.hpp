// One spelling for the many ways to name a disk. Pure; any thread.
#pragma once

#include <string>
#include <string_view>

#include "libha/features/guests/disks/guest_disks.hpp"

namespace wardom::guestdisks {

inline constexpr std::string_view kVolumePrefix = "volume:";
// Keys by device and inode number hold on one host, and only until the next mount.
inline constexpr std::string_view kInodePrefix = "inode:";
// So do those from sysfs (block_identity.hpp).
inline constexpr std::string_view kBlockPrefix = "inode:block ";
// Before such a key of a device of which this one is a part. Two parts of a device do not overlap.
inline constexpr std::string_view kWithinPrefix = "inode:block within ";

// Without `//`, `.` and `..`.
std::string path_key(const std::string& path);

// "nbd://host:10809/export", "iscsi:IQN/LUN", "rbd:pool/image". An IQN is unique by itself, and a
// Ceph cluster has many monitors, so their hosts are left out. An empty port is the default one.
std::string network_key(const std::string& protocol, const std::string& host,
                        const std::string& port, const std::string& name);

// Of such a key; empty: it names none.
std::string server_of(const std::string& key);
std::string with_server(std::string key, const std::string& server);
bool is_address(const std::string& server);

// With the keys that follow from the text alone, such as the LUN behind /dev/disk/by-path.
Disk disk_at(std::string source, Access access, bool qcow2);

// Such as /dev/sdb, which is another device on each host.
inline bool is_kernel_name(std::string_view path) {
  return path.substr(0, path.rfind('/')) == "/dev";
}
inline bool is_device(const Disk& disk) { return disk.source.starts_with("/dev/"); }

// Removes the keys that hold only while this file or device exists: its inode, and a name such as
// /dev/dm-3 that the kernel gives to the next device. One that the definition itself has stays.
void forget_numbers(Disk& disk);

}  // namespace wardom::guestdisks
