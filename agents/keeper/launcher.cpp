#include "agents/keeper/launcher.hpp"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <string>

#include "agents/keeper/stop_sequence.hpp"
#include "libha/base/proc/process.hpp"

namespace wardom::keeper {
namespace {

// No signal tells of an exit that leaves threads behind.
constexpr timespec kExitPollInterval{0, 100'000'000};
constexpr int kExitBySignal = 128;

int await_exit(pid_t keeper) {
  auto signals = stop_signals();
  sigaddset(&signals, SIGCHLD);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  bool stopped = false;
  for (bool exited = false;;) {
    const int number = ::sigtimedwait(&signals, nullptr, &kExitPollInterval);
    if (number > 0 && number != SIGCHLD) stopped = ::kill(keeper, number) == 0;
    // It is not reaped: systemd needs its pid to tell whose its last messages are.
    siginfo_t ended{};
    if (::waitid(P_PID, keeper, &ended, WEXITED | WNOHANG | WNOWAIT) == 0 && ended.si_pid != 0)
      return ended.si_status + (ended.si_code == CLD_EXITED ? 0 : kExitBySignal);
    if (exited) return stopped ? EXIT_SUCCESS : EXIT_FAILURE;
    const auto stat = proc::stat_of(keeper);
    exited = stat && stat->exiting;
  }
}

}  // namespace

void fork_keeper() {
  const pid_t launcher = ::getpid();
  const pid_t keeper = ::fork();
  if (keeper < 0) return;  // this process is the keeper, then
  if (keeper > 0) {
    ::closefrom(STDERR_FILENO + 1);  // a disarmed watchdog stops only with its last close
    ::prctl(PR_SET_NAME, "wardom-launcher");
    std::_Exit(await_exit(keeper));
  }
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != launcher) std::_Exit(EXIT_FAILURE);
  if (const char* heir = std::getenv("LISTEN_PID");
      heir != nullptr && heir == std::to_string(launcher))
    ::setenv("LISTEN_PID", std::to_string(::getpid()).c_str(), 1);
}

}  // namespace wardom::keeper
