// One change of the volume at a time on this host. Whoever holds the lock knows that an earlier
// command of this boot has ended, with all its I/O.
#pragma once

#include <string>
#include <utility>

#include "libha/admin/volume/outcome.hpp"
#include "libha/base/proc/descriptor.hpp"

namespace wardom::volume_admin {

inline constexpr const char* kChangeLockFile = "/run/wardom-volume-change.lock";

class ChangeLock {
 public:
  // Does not wait.
  static Outcome<ChangeLock> acquire(const std::string& path);

 private:
  explicit ChangeLock(proc::Descriptor file) : file_(std::move(file)) {}

  proc::Descriptor file_;
};

}  // namespace wardom::volume_admin
