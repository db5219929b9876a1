// The hook's second question: would this guest write a disk of a protected guest? Answered from the
// file that wardomd leaves (guestdisks/disk_list.hpp), whether or not wardomd runs.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/model/image_ids.hpp"

namespace wardom::hook {

// For looking at the disks themselves. What has not answered by then is compared by name.
inline constexpr std::chrono::milliseconds kDiskLookupTimeout{2000};

// nullopt: allowed. Else the sentence that libvirt shows. Forks, so that a thread which hangs on a
// dead mount is not this process's: libvirtd waits for the hook to exit.
std::optional<std::string> disk_refusal(const std::string& list_path, std::string_view xml,
                                        std::chrono::milliseconds timeout = kDiskLookupTimeout);

// The first disk that the guest writes and other hosts can reach, or of which that is not known.
// `declared`: guests.shared_paths. Forks as well.
std::optional<std::string> shared_disk(std::string_view xml,
                                       const std::vector<std::string>& declared);
// Forks as well.
ImageIds images_of(const std::string& list_path, std::string_view xml,
                   const std::vector<std::string>& declared);

}  // namespace wardom::hook
