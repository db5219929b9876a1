#include "agents/health/instance_lock.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <string>

#include "libha/base/proc/process.hpp"

namespace wardom::collector {

Result<proc::Descriptor> lock_instance(const std::filesystem::path& folder) {
  ::mkdir(folder.c_str(), 0700);
  const auto path = (folder / "lock").string();
  pid_t holder = 0;
  for (int attempt = 0; attempt < 2; ++attempt) {
    proc::Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    if (file.get() < 0)
      return failure(path + ": " + std::strerror(errno) + "; run this as root, or give --run-dir");
    struct flock lock{};
    lock.l_type = F_WRLCK;
    if (::fcntl(file.get(), F_SETLK, &lock) == 0) return file;
    if (::fcntl(file.get(), F_GETLK, &lock) != 0 || lock.l_type == F_UNLCK) continue;
    holder = lock.l_pid;
    // A process that has ended keeps its locks for as long as one of its threads hangs in a driver.
    const auto stat = proc::stat_of(holder);
    if (!stat || stat->state != 'Z') break;
    ::unlink(path.c_str());
  }
  return failure("another wardom-health runs here, as process " + std::to_string(holder) + " (" +
                 path + "); `wardom-health --once` can run beside it");
}

}  // namespace wardom::collector
