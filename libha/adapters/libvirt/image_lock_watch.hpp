// Spares a guest that waits for an image lock a new QEMU at each attempt: once a start has failed
// on a lock, the lock itself is tested first. Called from the call pool.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "libha/port/hypervisor.hpp"

namespace wardom::libvirt {

class ImageLockWatch {
 public:
  // The error of the guest's last start, if that was a lock and one of its images is still locked.
  // It opens the images, so it may wait for their storage as QEMU would.
  std::optional<std::string> still_locked(GuestId guest, const std::string& xml);
  void on_start_done(GuestId guest, const port::ActDone& done);

 private:
  std::mutex mutex_;
  std::map<GuestId, std::string> errors_;
};

}  // namespace wardom::libvirt
