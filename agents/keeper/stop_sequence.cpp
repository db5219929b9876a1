#include "agents/keeper/stop_sequence.hpp"

#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "libha/base/proc/child.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/core/base/check.hpp"

namespace wardom::keeper {

using disk::raw_now;

namespace {

std::string reset_text(const Lease::Reset& reset) {
  const auto seconds = [](Duration time) { return std::to_string(whole_ms(time) / 1000); };
  const auto earliest = seconds(reset.earliest);
  const auto latest = seconds(reset.latest + std::chrono::milliseconds{999});
  return "this host will be RESET, with all its guests, " + earliest +
         (latest == earliest ? "" : " to " + latest) + " s after this keeper has ended";
}

}  // namespace

sigset_t stop_signals() {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : {SIGTERM, SIGINT}) sigaddset(&set, number);
  return set;
}

StopSequence::StopSequence(Lease& lease, DaemonService& daemon, const OwnCells& cells,
                           Actions actions)
    : lease_(lease), daemon_(daemon), cells_(cells), actions_(std::move(actions)) {
  const auto set = stop_signals();
  signals_ = proc::Descriptor(::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK));
  WARDOM_CHECK(signals_.get() >= 0);
}

void StopSequence::take_signal() {
  signalfd_siginfo info{};
  [[maybe_unused]] const auto got = ::read(signals_.get(), &info, sizeof info);
  // Its end could close the watchdog, and closing feeds: the hardware has the word now.
  if (lease_.ended())
    return log(Severity::error,
               "does not stop: the feed window has ended, the watchdog resets this host");
  if (begun()) return;
  const auto* volume = cells_.volume();
  if (volume != nullptr) daemon_.watch(raw_now());  // it may have ended just now
  if (volume != nullptr && may_leave()) {
    log(Severity::notice, "stopped by a signal; this host has no guest, and leaves");
    leaves_by_ = raw_now() + volume->timeout;
    return actions_.beat_now();
  }
  if (lease_.rests()) return stop_under_hold();
  const bool shutdown = !lease_.idle() && shuts_down();
  // What is cut off in its midst keeps a successor from its cells until L_late. A lease is fed, and
  // the heart beats, until then.
  if (volume != nullptr && !shutdown) {
    daemon_.drop("this keeper stops");
    stops_by_ = raw_now() + 4 * volume->timeout;
  } else {
    exit_code_ = 0;
  }
  if (!shutdown) return tell_stop();
  log(Severity::notice,
      "stopped by a signal; this host shuts down, and no guest has run on it in this boot");
  lease_.await_shutdown();
}

void StopSequence::tell_stop() const {
  if (lease_.idle()) return log(Severity::notice, "stopped by a signal; this host is idle");
  const auto reset = lease_.reset_after();
  if (!reset)
    return log(Severity::notice,
               "stopped by a signal; no watchdog is armed, the slot stays as it is, guests are not "
               "touched");
  log(Severity::warning,
      "stopped by a signal while its watchdog is armed: " + reset_text(*reset) +
          ", unless wardom-keeper is started again at once, as in a restart. To stop it safely, "
          "run `wardomctl volume hold --for 1h` first; or move the protected guests away and stop "
          "wardomd first");
}

// The acknowledged slot publishes no lease, so nobody counts on a reset (decision 0038).
void StopSequence::stop_under_hold() {
  daemon_.drop("this keeper stops");
  if (const auto* volume = cells_.volume())
    stops_by_ = raw_now() + volume->timeout;
  else
    exit_code_ = 0;
  log(Severity::notice,
      "stopped by a signal while the volume is held; guests run on, unprotected until "
      "wardom-keeper runs again");
  disarm();
}

void StopSequence::disarm() {
  lease_.stop_unleased();
  if (const auto reset = lease_.reset_after())
    return log(Severity::error,
               "the watchdog cannot be disarmed (nowayout?): " + reset_text(*reset) +
                   ", unless wardom-keeper is started again before that");
  log(Severity::notice, "the watchdog is disarmed");
}

// No guest, no start, no claim of this host: nothing depends on its lease. A claim of a daemon that
// is gone counts until its epoch is.
bool StopSequence::may_leave() const {
  return actions_.slot_is_steady() && !lease_.released() && !daemon_.connected() &&
         !daemon_.life().owes_an_epoch() && daemon_.holds_nothing();
}

// By systemd's word; wardomd and libvirt have stopped before (the units' order). Only where no
// guest has run in this boot: what one has left in the kernel may go to its disk at any time, and
// others count on a reset in time.
bool StopSequence::shuts_down() const {
  const auto& listed = daemon_.guests().guests();
  const auto never_ran = [](const ListedGuest& one) { return !one.start && one.process.pid == 0; };
  const auto is_gone = [](const ListedGuest& one) { return proc::left_of(one.guest).why.empty(); };
  // The slow questions come last: a restart in an outage has little time.
  return !daemon_.connected() && daemon_.guests().trouble().empty() &&
         std::ranges::all_of(listed, never_ran) &&
         proc::system_stops(std::chrono::seconds{2}).value_or(false) &&
         std::ranges::all_of(listed, is_gone);
}

}  // namespace wardom::keeper
