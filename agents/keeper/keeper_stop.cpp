// The keeper's part that stops it: what becomes of the lease then.
#include <signal.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>

#include "agents/keeper/keeper.hpp"
#include "libha/base/proc/child.hpp"
#include "libha/base/proc/process.hpp"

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

void Keeper::take_signal() {
  signalfd_siginfo info{};
  [[maybe_unused]] const auto got = ::read(signals_, &info, sizeof info);
  // Its end could close the watchdog, and closing feeds: the hardware has the word now.
  if (lease_.ended())
    return log(Severity::error, "does not stop: the feed window has ended, the watchdog resets "
                                "this host");
  if (leaving_until_ || stops_by_) return;
  if (running_) watch_daemon(raw_now());  // it may have ended just now
  if (may_leave()) {
    log(Severity::notice, "stopped by a signal; this host has no guest, and leaves");
    leaving_until_ = raw_now() + running_->patience;
    running_->next_beat = raw_now();
    return;
  }
  if (lease_.rests()) return stop_under_hold();
  const bool shutdown = !lease_.idle() && shuts_down();
  // What is cut off in its midst keeps a successor from its cells until L_late. A lease is fed, and
  // the heart beats, until then.
  if (running_ && !shutdown) {
    server_.drop_daemon("this keeper stops");
    stops_by_ = raw_now() + 4 * running_->patience;
  } else {
    exit_code_ = 0;
  }
  if (!shutdown) return tell_stop();
  log(Severity::notice,
      "stopped by a signal; this host shuts down, and no guest has run on it in this boot");
  lease_.await_shutdown();
}

void Keeper::tell_stop() const {
  if (lease_.idle()) return log(Severity::notice, "stopped by a signal; this host is idle");
  const auto reset = lease_.reset_after();
  if (!reset)
    return log(Severity::notice, "stopped by a signal; no watchdog is armed, the slot stays as it "
                                 "is, guests are not touched");
  log(Severity::warning,
      "stopped by a signal while its watchdog is armed: " + reset_text(*reset) +
          ", unless wardom-keeper is started again at once, as in a restart. To stop it safely, "
          "run `wardomctl volume hold --for 1h` first; or move the protected guests away and stop "
          "wardomd first");
}

// The acknowledged slot publishes no lease, so nobody counts on a reset (decision 0038).
void Keeper::stop_under_hold() {
  server_.drop_daemon("this keeper stops");
  if (running_)
    stops_by_ = raw_now() + running_->patience;
  else
    exit_code_ = 0;
  log(Severity::notice, "stopped by a signal while the volume is held; guests run on, unprotected "
                        "until wardom-keeper runs again");
  disarm();
}

void Keeper::disarm() {
  lease_.stop_unleased();
  if (const auto reset = lease_.reset_after())
    return log(Severity::error, "the watchdog cannot be disarmed (nowayout?): " +
                                    reset_text(*reset) +
                                    ", unless wardom-keeper is started again before that");
  log(Severity::notice, "the watchdog is disarmed");
}

// No guest, no start, no claim of this host: nothing depends on its lease. A claim of a daemon that
// is gone counts until its epoch is.
bool Keeper::may_leave() const {
  return running_ && !held() && !running_->contested_until &&
         running_->acknowledged != Sequence{} && !lease_.released() && !server_.session() &&
         !daemon_.owes_an_epoch() && !expiry_.writing() &&
         guests_.guests().empty() &&
         guests_.trouble().empty() && own_writes_settled();
}

// By systemd's word; wardomd and libvirt have stopped before (the units' order). Only where no
// guest has run in this boot: what one has left in the kernel may go to its disk at any time, and
// others count on a reset in time.
bool Keeper::shuts_down() const {
  if (server_.session() || !proc::system_stops(std::chrono::seconds{2}).value_or(false))
    return false;
  const auto& guests = guests_.guests();
  return guests_.trouble().empty() &&
         std::all_of(guests.begin(), guests.end(), [](const ListedGuest& one) {
           return !one.start && one.process.pid == 0 && proc::left_of(one.guest).why.empty();
         });
}

}  // namespace wardom::keeper
