#include "libha/config/rollout_lock.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "libha/base/proc/process.hpp"

namespace wardom {
namespace {

// Not in /run/wardom, which a host without Wardom's units lacks.
const char* lock_path(RolloutLock lock) {
  return lock == RolloutLock::run ? "/run/wardom-rollout.lock" : "/run/wardom-rollout-step.lock";
}

// Unlike flock(2), such a lock can be tested without taking it.
struct flock whole_file() {
  struct flock range{};
  range.l_type = F_WRLCK;
  return range;
}

auto held_by_another(RolloutLock lock) {
  const auto holder = proc::read_file(lock_path(lock)).value_or("");
  return failure("another " + (holder.empty() ? "push or setup is under way" : holder) +
                 "; wait for it to end, then run this one again");
}

}  // namespace

Result<proc::Descriptor> take_rollout_lock(RolloutLock lock, const std::string& command,
                                           const std::string& by) {
  proc::Descriptor file(::open(lock_path(lock), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  auto range = whole_file();
  if (file.get() < 0 || ::fcntl(file.get(), F_OFD_SETLK, &range) != 0) {
    if (errno == EAGAIN) return held_by_another(lock);
    return failure(std::string(lock_path(lock)) + ": cannot be locked (" +
                   std::generic_category().message(errno) + "); check that /run is writable");
  }
  // The file begins with the command. A full /run leaves it empty, and the lock holds all the same.
  const auto holder = command + " is under way, by " + by;
  [[maybe_unused]] const bool named =
      ::ftruncate(file.get(), 0) == 0 && ::write(file.get(), holder.data(), holder.size()) > 0;
  return file;
}

bool is_lock_of_push(RolloutLock lock) {
  const auto holder = proc::read_file(lock_path(lock)).value_or("");
  return holder.substr(0, holder.find(' ')) == "push";
}

Result<void> check_rollout_lock_free(RolloutLock lock) {
  const proc::Descriptor file(::open(lock_path(lock), O_RDONLY | O_CLOEXEC));
  auto range = whole_file();
  if (file.get() >= 0 && ::fcntl(file.get(), F_OFD_GETLK, &range) == 0 && range.l_type != F_UNLCK)
    return held_by_another(lock);
  return success();
}

}  // namespace wardom
