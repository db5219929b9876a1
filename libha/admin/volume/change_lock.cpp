#include "libha/admin/volume/change_lock.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>
#include <cstring>

namespace wardom::volume_admin {

Outcome<ChangeLock> ChangeLock::acquire(const std::string& path) {
  proc::Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (const int error = errno; file.get() < 0) return refused(path + ": " + std::strerror(error));
  if (::flock(file.get(), LOCK_EX | LOCK_NB) != 0)
    return refused("another command changes the volume from this host; wait for it, or end it");
  return ChangeLock(std::move(file));
}

}  // namespace wardom::volume_admin
