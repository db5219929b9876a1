#include "libha/base/proc/forked.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <string_view>

#include "libha/base/proc/descriptor.hpp"

namespace wardom::proc {
namespace {

constexpr char kEndOfResult = '\n';  // tells a whole result from a child that died while writing

[[noreturn]] void work_and_exit(const std::function<std::string()>& work, int pipe) noexcept {
  const int null = ::open("/dev/null", O_RDWR);
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    if (fd != pipe) ::dup2(null, fd);
  const auto text = work() + '\0' + kEndOfResult;
  for (std::string_view rest = text; !rest.empty();) {
    const auto written = ::write(pipe, rest.data(), rest.size());
    if (written < 0 && errno != EINTR) break;
    if (written > 0) rest.remove_prefix(static_cast<std::size_t>(written));
  }
  ::close(pipe);  // a thread that hangs would keep it open
  ::_exit(0);
}

ForkedResult read_result(int pipe, std::chrono::milliseconds timeout) {
  using std::chrono::steady_clock;
  const auto until = steady_clock::now() + timeout;
  std::string text;
  std::array<char, 4096> buffer{};
  while (true) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - steady_clock::now());
    pollfd one{pipe, POLLIN, 0};
    const int ready = left.count() <= 0 ? 0 : ::poll(&one, 1, static_cast<int>(left.count()));
    if (ready == 0) return {"", true};
    const auto got = ready < 0 ? -1 : ::read(pipe, buffer.data(), buffer.size());
    if (got == 0) break;
    if (got > 0)
      text.append(buffer.data(), static_cast<std::size_t>(got));
    else if (errno != EINTR)
      return {};
  }
  if (!text.ends_with(std::string{'\0', kEndOfResult})) return {};
  text.resize(text.size() - 2);
  return {text};
}

}  // namespace

ForkedResult run_forked(const std::function<std::string()>& work,
                        std::chrono::milliseconds timeout) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return {};
  const Descriptor reader(ends[0]);
  const pid_t child = ::fork();
  if (child == 0) work_and_exit(work, ends[1]);
  ::close(ends[1]);
  if (child < 0) return {};
  auto result = read_result(reader.get(), timeout);
  ::kill(child, SIGKILL);
  constexpr int kReapTries = 20;  // a millisecond apart
  for (int i = 0; i < kReapTries && ::waitpid(child, nullptr, WNOHANG) == 0; ++i)
    ::poll(nullptr, 0, 1);
  return result;
}

}  // namespace wardom::proc
