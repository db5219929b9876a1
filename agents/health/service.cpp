#include "agents/health/service.hpp"

#include <pthread.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>

#include "agents/health/collector.hpp"
#include "agents/health/instance_lock.hpp"
#include "agents/health/sources.hpp"
#include "libha/base/proc/notify.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/base/proc/severity_log.hpp"
#include "libha/config/running_copy.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::collector {
namespace {

constexpr Duration kFinishWorkWithin = std::chrono::seconds{3};
constexpr Duration kEndWithin = std::chrono::seconds{7};

// Before any other thread is made, so that all of them block these signals. The process ends soon
// after one, whatever hangs.
void stop_on_signal(std::stop_source stop, std::shared_ptr<Mailbox> main) {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int one : {SIGTERM, SIGINT}) sigaddset(&signals, one);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::thread([signals, stop = std::move(stop), main = std::move(main)]() mutable {
    int taken = 0;
    ::sigwait(&signals, &taken);
    stop.request_stop();
    main->post([] {});
    std::this_thread::sleep_for(kEndWithin);
    ::_exit(kDone);
  }).detach();
}

// systemd's watchdog (sd_watchdog_enabled(3)), which only the main thread feeds.
class SystemdWatchdog {
 public:
  SystemdWatchdog() {
    const char* text = std::getenv("WATCHDOG_USEC");
    const std::chrono::microseconds timeout{text == nullptr ? 0 : std::strtoll(text, nullptr, 10)};
    wanted_ = timeout.count() > 0;
    if (wanted_) interval_ = timeout / 4;
  }

  // Returns when to call it next.
  Clock::time_point feed() {
    if (const auto now = Clock::now(); now >= due_) {
      due_ = now + interval_;
      if (wanted_) static_cast<void>(proc::notify("WATCHDOG=1"));
    }
    return due_;
  }

 private:
  bool wanted_{false};
  Duration interval_{std::chrono::hours{1}};
  Clock::time_point due_{};
};

}  // namespace

int run_service(const Options& options) {
  const auto journal = std::make_shared<proc::SeverityLog>();
  const Log log = [journal](core::Severity severity, const std::string& text) {
    journal->write(severity, text);
  };
  const auto lock = lock_instance(options.own_run_dir());
  if (!lock) {
    log(core::Severity::error, lock.error().message);
    return kFailed;
  }
  // For `wardomctl config push`, to which no copy is better than an earlier instance's.
  const auto copy = options.own_run_dir() / kHealthConfigCopy;
  if (!proc::replace_file(copy, options.config_text)) ::unlink(copy.c_str());
  const auto main = std::make_shared<Mailbox>();
  const std::stop_source stop;
  stop_on_signal(stop, main);

  std::optional<Collector> collector;
  if (const auto mode = options.config.health.mode; mode == core::HealthMode::off) {
    log(core::Severity::notice, "health.mode is \"off\": nothing is read");
  } else {
    log(core::Severity::notice,
        "wardom-health " WARDOM_VERSION " on " + options.host.name + ", mode " + to_text(mode));
    collector.emplace(options, make_sources(options, stop.get_token()), main, log);
  }
  if (proc::has_supervisor()) static_cast<void>(proc::notify("READY=1"));

  SystemdWatchdog watchdog;
  while (!stop.stop_requested()) {
    const auto next = collector ? collector->tick() : Clock::time_point::max();
    journal->flush();
    main->deliver(std::min(next, watchdog.feed()));
  }
  const auto deadline = Clock::now() + kFinishWorkWithin;
  while (collector && collector->has_unfinished_work() && Clock::now() < deadline)
    main->deliver(deadline);
  return kDone;
}

}  // namespace wardom::collector
