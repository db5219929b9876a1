// The disk errors that QEMU has passed on to guests lately, instead of pausing them. Any thread.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <string>

#include "libha/core/base/ids.hpp"

namespace wardom::libvirt {

class IoErrors {
 public:
  using Clock = std::chrono::steady_clock;
  // A guest that has made its file system read-only causes no further error.
  static constexpr std::chrono::hours kShownFor{1};

  struct Seen {
    std::string disk;  // of the last one
    Clock::time_point last;
  };

  void add(const GuestId& guest, const std::string& disk) {
    const std::lock_guard lock(mutex_);
    seen_[guest] = {disk, Clock::now()};
  }
  // It has stopped, or was reset.
  void forget(const GuestId& guest) {
    const std::lock_guard lock(mutex_);
    seen_.erase(guest);
  }
  std::map<GuestId, Seen> recent() {
    const std::lock_guard lock(mutex_);
    std::erase_if(seen_,
                  [](const auto& one) { return Clock::now() - one.second.last > kShownFor; });
    return seen_;
  }

 private:
  std::mutex mutex_;
  std::map<GuestId, Seen> seen_;
};

}  // namespace wardom::libvirt
