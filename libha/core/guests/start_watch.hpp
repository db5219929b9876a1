// The deadline of one guest's start on its target, and its wait for an image lock. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libha/core/base/time.hpp"

namespace wardom::core {

class StartWatch {
 public:
  // `base`: start_timeout() of the profile. A large guest gets longer, since QEMU may allocate all
  // of its memory first. Each earlier timeout of the guest on this host doubles the time, up to a
  // limit, so that a start which is only slow succeeds in the end.
  StartWatch(Duration base, std::uint64_t memory_kib, unsigned earlier_timeouts, Instant now);

  Duration timeout() const { return timeout_; }
  Instant deadline() const { return deadline_; }

  // An attempt has failed on an image lock. libvirt has answered, so the deadline begins anew.
  // True for the first such attempt.
  bool on_locked(Instant now);
  std::optional<Instant> locked_since() const { return locked_since_; }

 private:
  Duration timeout_;
  Instant deadline_;
  std::optional<Instant> locked_since_;
};

// GuestEntry::reason of a claim that waits for an image lock, from libvirt's error.
std::string image_lock_reason(const std::string& error);
bool is_image_lock_reason(const std::string& reason);

inline constexpr const char* kImageLockRemedy =
    "An NFSv4 server drops a dead host's locks when Wardom releases them, or else when their lease "
    "ends, usually after 90 s; `wardomctl doctor` tries that. NFSv3 keeps them until that host "
    "boots again: power it on, and later mount with vers=4.2 or nolock. If no host has died, end "
    "the process that has the image open";

}  // namespace wardom::core
