#include "libha/proc/child.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <utility>

#include "libha/proc/descriptor.hpp"
#include "libha/proc/process.hpp"

namespace wardom::proc {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

int left_until(Clock::time_point until) {
  const auto left = std::chrono::ceil<milliseconds>(until - Clock::now()).count();
  return left < 0 ? 0 : static_cast<int>(left);
}

// What it says until it closes the pipe, or has ended: a child of its own may hold the pipe open.
void listen(int pipe, int process, Clock::time_point until, const ChildStreams& streams,
            std::string& said) {
  const auto limit = streams.max_output;
  std::array<char, 1024> buffer;
  for (;;) {
    std::array<pollfd, 3> both{pollfd{pipe, POLLIN, 0}, pollfd{process, POLLIN, 0},
                               pollfd{streams.cancel, POLLIN, 0}};
    const int ready = ::poll(both.data(), both.size(), left_until(until));
    if (ready < 0 && errno == EINTR) continue;
    if (ready <= 0 || both[2].revents != 0) return;
    if (both[0].revents != 0) {
      const auto got = ::read(pipe, buffer.data(), buffer.size());
      if (got <= 0) return;
      const auto size = static_cast<std::size_t>(got);
      said.append(buffer.data(), std::min(size, limit - said.size()));
      if (said.size() == limit && left_until(until) == 0) return;  // it may never stop writing
    } else if (both[1].revents != 0) {
      return;
    }
  }
}

// A file in memory: whatever the child does with it, nobody waits to write it.
Descriptor readable(const std::string& text) {
  Descriptor file(text.empty() ? ::open("/dev/null", O_RDONLY | O_CLOEXEC)
                               : ::memfd_create("input", MFD_CLOEXEC));
  if (text.empty()) return file;
  const bool written =
      ::write(file.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size());
  return written && ::lseek(file.get(), 0, SEEK_SET) == 0 ? std::move(file) : Descriptor();
}

void isolate(posix_spawnattr_t& attributes, posix_spawn_file_actions_t& actions) {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::posix_spawnattr_setsigmask(&attributes, &signals);
  ::sigfillset(&signals);
  ::posix_spawnattr_setsigdefault(&attributes, &signals);
  ::posix_spawnattr_setflags(&attributes,
                             POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  ::posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
}

char* const* minimal_environment() {
  static const std::array<const char*, 3> kVariables{
      "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8", nullptr};
  return const_cast<char* const*>(kVariables.data());
}

}  // namespace

Ran run_child(const std::vector<std::string>& argv, milliseconds patience,
              const std::string& input, const ChildStreams& streams) {
  Ran ran;
  const auto not_started = [&ran](int error) {
    ran.start_error = error;
    return ran;
  };
  const auto until = Clock::now() + patience;
  const Descriptor text = readable(input);
  if (text.get() < 0) return not_started(errno);
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return not_started(errno);
  const Descriptor reader(ends[0]);
  std::vector<char*> words;
  for (const auto& word : argv) words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  if (!streams.inherit) ::posix_spawn_file_actions_adddup2(&actions, text.get(), 0);
  ::posix_spawn_file_actions_adddup2(&actions, ends[1], 1);
  if (!streams.inherit) ::posix_spawn_file_actions_adddup2(&actions, ends[1], 2);
  pid_t pid = 0;
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  if (streams.isolated) isolate(attributes, actions);
  const int failed = ::posix_spawnp(&pid, words[0], &actions, &attributes, words.data(),
                                    streams.isolated ? minimal_environment() : environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&actions);
  ::close(ends[1]);
  if (failed != 0) return not_started(failed);
  const Descriptor process(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  listen(reader.get(), process.get(), until, streams, ran.said);
  pollfd one{process.get(), POLLIN, 0};
  std::array<pollfd, 2> end{one, pollfd{streams.cancel, POLLIN, 0}};
  while (::poll(end.data(), end.size(), left_until(until)) < 0 && errno == EINTR) {
  }
  // Before the child is reaped: until then no other group can have its id.
  if (streams.isolated) ::kill(-pid, SIGKILL);
  int status = 0;
  if ((streams.isolated && end[0].revents == 0) || ::waitpid(pid, &status, WNOHANG) == 0) {
    ran.timed_out = true;
    ::kill(pid, SIGKILL);
    // One that hangs in the kernel is left to whoever comes after this process.
    constexpr int kKillPatienceMs = 200;
    ::poll(&one, 1, kKillPatienceMs);
    ::waitpid(pid, &status, WNOHANG);
    return ran;
  }
  if (WIFEXITED(status)) ran.code = WEXITSTATUS(status);
  return ran;
}

// "stopping" comes with another exit code than zero.
std::optional<bool> system_stops(milliseconds patience) {
  if (::access("/run/systemd/system", F_OK) != 0) return false;
  const auto ran = run_child({"systemctl", "is-system-running"}, patience);
  if (!ran.code) return std::nullopt;
  return ran.said == "stopping\n";
}

std::optional<int> process_called(const std::string& name) {
  const auto space_of = [](const std::string& pid) {
    std::array<char, 64> link{};
    const auto path = "/proc/" + pid + "/ns/pid";
    return ::readlink(path.c_str(), link.data(), link.size() - 1) > 0 ? std::string(link.data())
                                                                      : std::string();
  };
  const auto own = space_of("self");
  for (const auto pid : all_pids().value_or(std::vector<std::int32_t>{})) {
    const auto folder = "/proc/" + std::to_string(pid);
    const auto comm = read_file(folder + "/comm");
    if (!comm || *comm != name + "\n") continue;
    struct stat owner {};
    if (::stat(folder.c_str(), &owner) != 0 || owner.st_uid != ::geteuid()) continue;
    const auto stat = stat_of(pid);
    if (!stat || stat->state == 'Z' || stat->state == 'X') continue;
    if (space_of(std::to_string(pid)) == own) return pid;
  }
  return std::nullopt;
}

}  // namespace wardom::proc
