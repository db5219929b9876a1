#include "agents/keeper/run_lock.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <sstream>
#include <tuple>

#include "libha/base/proc/process.hpp"

namespace wardom::keeper {
namespace {

proc::Descriptor open_lock_file(const std::string& path) {
  return proc::Descriptor(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
}

bool try_flock(const proc::Descriptor& file) { return ::flock(file.get(), LOCK_EX | LOCK_NB) == 0; }

// A keeper's first thread ends only with all others, which then run no more code of their own.
bool holder_has_exited(const std::string& path) {
  std::istringstream holder(proc::read_file(path).value_or(""));
  std::int32_t pid = 0;
  std::uint64_t start_time = 0;
  if (!(holder >> pid >> start_time)) return false;
  const auto stat = proc::stat_of(pid);
  return stat && stat->start_time == start_time && stat->exiting && proc::lives(pid);
}

}  // namespace

Result<RunLock> RunLock::claim(const std::string& run_dir) {
  const auto path = run_dir + "/keeper.lock";
  RunLock claimed;
  if (::mkdir(run_dir.c_str(), 0711) != 0 && errno != EEXIST)
    return failure("cannot create " + run_dir + ": " + std::strerror(errno));
  claimed.lock_ = open_lock_file(path);
  claimed.succession_ = open_lock_file(path + ".next");
  if (claimed.lock_.get() < 0 || claimed.succession_.get() < 0)
    return failure("cannot create " + path + ": " + std::strerror(errno));
  if (try_flock(claimed.succession_) && (holder_has_exited(path) || claimed.try_to_hold()))
    return claimed;
  return failure("another wardom-keeper uses " + run_dir +
                 ", or a killed one still waits for the storage; there can be one at a time");
}

bool RunLock::try_to_hold() {
  if (held()) return true;
  if (!try_flock(lock_)) return false;
  const auto holder = std::to_string(::getpid()) + " " +
                      std::to_string(proc::start_time_of(::getpid()).value_or(0)) + "\n";
  std::ignore = ::pwrite(lock_.get(), holder.data(), holder.size(), 0);  // else a successor waits
  succession_ = {};
  return true;
}

}  // namespace wardom::keeper
