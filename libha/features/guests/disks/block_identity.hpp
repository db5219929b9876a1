// What a block device is and what it lies on, by sysfs, as keys of a disk (disk_keys.hpp).
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace wardom::guestdisks {

// `device`: its folder in sysfs. All paths of a LUN and its multipath device have a common key, as
// have their partitions of one number. Each device beneath it adds a key with kWithinPrefix.
std::vector<std::string> block_keys(const std::filesystem::path& device);
std::filesystem::path sysfs_folder(dev_t device, const std::string& sysfs = "/sys");
// What follows the prefix of such a key is a WWID, or the UUID of a logical volume.
bool is_worldwide(std::string_view name);
// Equal on two hosts only if both reach one device. nullopt: there is none at `path`, or it is
// served over the network and has no WWID.
std::optional<std::string> device_identity(const std::string& path, const std::string& sysfs);

}  // namespace wardom::guestdisks
