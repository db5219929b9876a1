#include "libha/adapters/volume/watchdog/descriptor_store.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <string_view>

#include "libha/base/proc/notify.hpp"
#include "libha/core/base/number.hpp"

namespace wardom::watchdog {
namespace {

constexpr int kFirstKept = 3;  // SD_LISTEN_FDS_START

std::optional<int> number_in(const char* variable) {
  const char* text = std::getenv(variable);
  return text == nullptr ? std::nullopt : number_from<int>(text);
}

}  // namespace

std::optional<int> kept_descriptor(const std::string& name) {
  const auto pid = number_in("LISTEN_PID");
  const auto count = number_in("LISTEN_FDS");
  const char* names = std::getenv("LISTEN_FDNAMES");
  if (pid != static_cast<int>(::getpid()) || !count || names == nullptr) return std::nullopt;
  std::string_view left(names);
  for (int fd = kFirstKept; fd < kFirstKept + *count; ++fd) {
    const auto own = left.substr(0, left.find(':'));
    if (own == name && ::fcntl(fd, F_SETFD, FD_CLOEXEC) == 0) return fd;
    left.remove_prefix(std::min(left.size(), own.size() + 1));
  }
  return std::nullopt;
}

bool has_descriptor_store() { return proc::has_supervisor(); }

Result<void> keep_descriptor(const std::string& name, int fd) {
  return proc::notify("FDSTORE=1\nFDNAME=" + name, fd);
}

Result<void> forget_descriptor(const std::string& name) {
  return proc::notify("FDSTOREREMOVE=1\nFDNAME=" + name);
}

}  // namespace wardom::watchdog
