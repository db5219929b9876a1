// Ends the disk copies of a migration whose abort does not get through. QEMU cancels a mirror only
// once its writes in flight are answered, and for a dead target that means once TCP has given up.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "libha/libvirt/handles.hpp"

namespace wardom::libvirt {

class DiskCopyCutter {
 public:
  // `disks`: the targets of those that are copied, such as "vda".
  explicit DiskCopyCutter(std::vector<std::string> disks);

  // To be called again and again while the job goes on after an abort. Blocks. From
  // kDiskCopyAbortsWithin after the first call, it shuts the copies' connections down.
  void on_abort_pending(virDomainPtr guest);

 private:
  std::vector<std::string> disks_;
  std::optional<std::chrono::steady_clock::time_point> cut_at_;
};

}  // namespace wardom::libvirt
