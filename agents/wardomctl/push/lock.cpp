#include "agents/wardomctl/push/lock.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "libha/proc/process.hpp"

namespace wardom::push {
namespace {

// Not in /run/wardom, which a host without Wardom's units lacks.
const char* lock_path(Lock lock) {
  return lock == Lock::push ? "/run/wardom-push.lock" : "/run/wardom-push-step.lock";
}

// Unlike flock(2), such a lock can be tested without taking it.
struct flock whole_file() {
  struct flock range {};
  range.l_type = F_WRLCK;
  return range;
}

auto held_by_another(Lock lock) {
  return failure("another push is under way, by " + proc::read_file(lock_path(lock)).value_or("?") +
                 "; wait for it to end, then run this one again");
}

}  // namespace

Result<proc::Descriptor> take_lock(Lock lock, const std::string& by) {
  proc::Descriptor file(::open(lock_path(lock), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  auto range = whole_file();
  if (file.get() < 0 || ::fcntl(file.get(), F_OFD_SETLK, &range) != 0) {
    if (errno == EAGAIN) return held_by_another(lock);
    return failure(std::string(lock_path(lock)) + ": cannot be locked (" +
                   std::generic_category().message(errno) + "); check that /run is writable");
  }
  // The name only serves a message, so a full /run does not matter.
  [[maybe_unused]] const bool named =
      ::ftruncate(file.get(), 0) == 0 && ::write(file.get(), by.data(), by.size()) > 0;
  return file;
}

Result<void> check_free(Lock lock) {
  const proc::Descriptor file(::open(lock_path(lock), O_RDONLY | O_CLOEXEC));
  auto range = whole_file();
  if (file.get() >= 0 && ::fcntl(file.get(), F_OFD_GETLK, &range) == 0 && range.l_type != F_UNLCK)
    return held_by_another(lock);
  return success();
}

}  // namespace wardom::push
