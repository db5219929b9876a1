// What a block device is and what it lies on, by sysfs, as keys of a disk (disk_keys.hpp).
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace wardom::guestdisks {

// `device`: its folder in sysfs. All paths of a LUN and its multipath device have a common key, as
// have their partitions of one number. Each device beneath it adds a key with kWithinPrefix.
std::vector<std::string> block_keys(const std::filesystem::path& device);

}  // namespace wardom::guestdisks
