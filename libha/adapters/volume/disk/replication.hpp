// Whether the state volume lies on something that this host itself keeps several copies of. If the
// copies part, hosts prove one another dead, each on its own copy.
#pragma once

#include <string>

namespace wardom::disk {

// Of a block device, or of the device under a file. As a sentence; empty: nothing shows it.
std::string why_may_split(const std::string& path, const std::string& sysfs = "/sys");

}  // namespace wardom::disk
