#include "libha/base/proc/abort_start.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <optional>
#include <thread>

#include "libha/base/proc/descriptor.hpp"
#include "libha/base/proc/process.hpp"

namespace wardom::proc {
namespace {

constexpr std::chrono::seconds kAbortTimeout{2};
constexpr std::chrono::milliseconds kAbortPoll{20};

std::string pid_file_of(const std::string& name, const std::string& pid_dir) {
  return pid_dir + "/" + name + ".pid";
}

std::optional<GuestId> guest_of_process(std::int32_t pid) {
  return guest_in(read_file("/proc/" + std::to_string(pid) + "/cmdline").value_or(""));
}

// Each step below returns what is left to do, for people; empty: nothing.
std::string kill_process(std::int32_t pid) {
  const auto process = "its QEMU (process " + std::to_string(pid) + ")";
  if (::kill(pid, SIGKILL) == 0 || errno == ESRCH) return process + " was killed and has not ended";
  return process + " cannot be killed: " + std::strerror(errno) + "; wardomd needs CAP_KILL";
}

std::string block_pid_file(const GuestId& guest, const std::string& path) {
  const auto error = [&] { return path + " cannot be blocked: " + std::strerror(errno); };
  if (::mkdir(path.c_str(), S_IRWXU) == 0) return {};
  if (errno != EEXIST) return error();
  const Descriptor file(::open(path.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW));
  if (file.get() < 0) return errno == EISDIR ? "" : error();
  struct flock lock{};
  lock.l_type = F_WRLCK;
  lock.l_whence = SEEK_SET;
  lock.l_len = 1;
  // With the lock held, nobody is past the check that the file is still in its place.
  if (::fcntl(file.get(), F_SETLK, &lock) == 0) {
    struct stat locked{};
    struct stat named{};
    if (::fstat(file.get(), &locked) != 0 || ::stat(path.c_str(), &named) != 0) return error();
    if (locked.st_ino != named.st_ino) return path + " has just been replaced";
    return ::unlink(path.c_str()) == 0 && ::mkdir(path.c_str(), S_IRWXU) == 0 ? "" : error();
  }
  if (::fcntl(file.get(), F_GETLK, &lock) != 0) return error();
  if (lock.l_type == F_UNLCK || lock.l_pid <= 1) return path + " is locked by an unknown process";
  // libvirt runs one guest of a name at a time, so no start of ours is past the hook.
  if (const auto owner = guest_of_process(lock.l_pid); owner && *owner != guest) return {};
  return kill_process(lock.l_pid);
}

// libvirt removes the pid file of a QEMU that it has given up on.
std::string kill_remaining(const GuestId& guest) {
  for (const auto pid : all_pids().value_or(std::vector<std::int32_t>{}))
    if (guest_of_process(pid) == guest) return kill_process(pid);
  return left_of(guest).why;
}

}  // namespace

Result<bool> abort_start(const GuestId& guest, const std::string& name,
                         const std::string& pid_dir) {
  if (name.contains('/')) return failure("\"" + name + "\" is no guest's name");
  const auto until = std::chrono::steady_clock::now() + kAbortTimeout;
  std::error_code ignored;
  bool has_met_qemu = std::filesystem::is_regular_file(pid_file_of(name, pid_dir), ignored);
  for (;; has_met_qemu = true) {
    auto left = block_pid_file(guest, pid_file_of(name, pid_dir));
    if (left.empty()) left = kill_remaining(guest);
    if (left.empty()) return has_met_qemu;
    if (std::chrono::steady_clock::now() >= until) return failure(left);
    std::this_thread::sleep_for(kAbortPoll);
  }
}

void unblock_start(const std::string& name, const std::string& pid_dir) {
  if (!name.contains('/')) ::rmdir(pid_file_of(name, pid_dir).c_str());
}

}  // namespace wardom::proc
