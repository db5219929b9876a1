#include "libha/base/proc/replace_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

namespace wardom::proc {

Result<void> replace_file(const std::string& path, const std::string& content, Flush flush) {
  const auto fresh = path + ".new";
  ::unlink(fresh.c_str());  // what a crash has left, with whatever mode
  const int fd =
      ::open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (fd < 0) return failure("cannot create " + fresh + ": " + std::strerror(errno));
  const bool written =
      ::write(fd, content.data(), content.size()) == static_cast<ssize_t>(content.size()) &&
      (flush == Flush::no || ::fsync(fd) == 0);
  ::close(fd);
  if (!written || ::rename(fresh.c_str(), path.c_str()) != 0)
    return failure("cannot write " + path + ": " + std::strerror(errno));
  return flush == Flush::all ? flush_folder_of(path) : success();
}

namespace {

bool write_over(const std::string& path, const std::string& content) {
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (fd < 0) return false;
  const auto size = static_cast<ssize_t>(content.size());
  const bool written =
      ::pwrite(fd, content.data(), content.size(), 0) == size && ::ftruncate(fd, size) == 0;
  const int error = errno;
  ::close(fd);
  errno = error;
  return written;
}

}  // namespace

Result<void> swap_file(const std::string& path, const std::string& content) {
  const auto spare = path + ".spare";
  struct stat there {};
  if (::lstat(path.c_str(), &there) == 0 && !S_ISREG(there.st_mode))
    return failure("cannot write " + path + ": is no file");
  if (!write_over(spare, content))
    return failure("cannot write " + path + ": " + std::strerror(errno));
  if (::renameat2(AT_FDCWD, spare.c_str(), AT_FDCWD, path.c_str(), RENAME_EXCHANGE) == 0)
    return success();
  if (::rename(spare.c_str(), path.c_str()) != 0)
    return failure("cannot write " + path + ": " + std::strerror(errno));
  // The first of them: there is room now, and may be none for the next.
  [[maybe_unused]] const bool reserved = write_over(spare, content);
  return success();
}

Result<void> flush_folder_of(const std::string& path) {
  const auto folder = std::filesystem::path(path).parent_path();
  const int fd = ::open(folder.empty() ? "." : folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const bool flushed = fd >= 0 && ::fsync(fd) == 0;
  const int error = errno;
  if (fd >= 0) ::close(fd);
  if (!flushed) return failure("cannot flush " + folder.string() + ": " + std::strerror(error));
  return success();
}

}  // namespace wardom::proc
