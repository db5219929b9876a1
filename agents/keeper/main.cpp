#include <malloc.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "agents/keeper/join.hpp"
#include "agents/keeper/keeper.hpp"
#include "agents/keeper/launcher.hpp"
#include "agents/keeper/run_versions.hpp"
#include "libha/core/base/check.hpp"

int main(int argc, char** argv) {
  using namespace wardom::keeper;
  std::signal(SIGPIPE, SIG_IGN);  // a log whose reader is gone
  const auto stops = stop_signals();
  WARDOM_CHECK(::pthread_sigmask(SIG_BLOCK, &stops, nullptr) == 0);
  if (std::getenv(kForkVariable) != nullptr) fork_keeper();
  // One arena for all threads: they allocate little, and each arena of its own costs memory.
  mallopt(M_ARENA_MAX, 1);
  // Whatever it may need when the storage is gone has to be in memory by then. Stacks are small
  // (disk/lane.hpp), since this makes all of each resident.
  const bool locked = ::mlockall(MCL_CURRENT | MCL_FUTURE) == 0;
  auto parsed = parse_options(argc, argv);
  if (!parsed) {
    log(Severity::error, parsed.error().message);
    return 2;
  }
  if (const auto* answer = std::get_if<Answer>(&parsed.value())) {
    std::fputs(answer->text.c_str(), stdout);
    return 0;
  }
  auto& options = std::get<Options>(parsed.value());
  if (!options.config_fault.empty())
    log(Severity::error,
        options.config_fault + "; goes on with what an earlier wardom-keeper was started with");
  if (!locked && options.watchdog_device)
    log(Severity::warning, "cannot lock its memory (CAP_IPC_LOCK, LimitMEMLOCK=infinity): a host "
                           "that swaps may be reset");
  const auto identity = wardom::proc::read_identity();
  auto claimed = RunLock::claim(options.run_dir);
  if (!identity || !claimed) {
    log(Severity::error, !identity ? identity.error().message : claimed.error().message);
    return 1;
  }
  ::umask(0077);  // others can enter that folder, for the control socket
  if (const auto known = check_run_versions(options.run_dir); !known) {
    log(Severity::error, known.error().message);
    return 1;
  }
  keep_id(options, identity.value().boot_id);
  // Never destroyed: a thread that is stuck in the storage may use it until the very end, and must
  // not be waited for.
  auto* const keeper = new Keeper(options, identity.value(), std::move(claimed).value());
  const int code = keeper->run();
  log_lines().drain(std::chrono::milliseconds{200});  // its last lines say whether a reset follows
  std::_Exit(code);
}
