#include "agents/keeper/feeder.hpp"

#include <sched.h>
#include <time.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "libha/base/proc/clock.hpp"

namespace wardom::keeper {
namespace {

// A tenth of the timeout: several feeds may fail before the host is lost by that.
Duration pause_of(const port::Watchdog& watchdog) {
  return std::min(watchdog.facts().timeout / 10, kFeedEveryMost);
}

}  // namespace

const char* to_text(Lapse lapse) {
  switch (lapse) {
    case Lapse::none: return "it is fed";
    case Lapse::window_ended: return "no heartbeat was acknowledged within T_F";
    case Lapse::stalled: return "a feed was held up beyond the window's end";
    case Lapse::left: return "this host has left its domain";
    case Lapse::suspended: return "the machine was suspended, and its watchdog with it";
  }
  return "?";
}

bool was_suspended(const Clocks& before, const Clocks& now) {
  const auto by_raw = now.raw - before.raw;
  return now.boot - before.boot > by_raw + by_raw * kSlewPercent / 100 + kSuspendJump;
}

Result<void> Feeder::start(Instant feed_until, std::string& warning) {
  feed_until_ = feed_until.since_boot.count();
  last_fed_ = proc::raw_now().since_boot.count();  // to open the watchdog was to feed it
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, kFeederStackBytes);
  pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
  pthread_attr_setinheritsched(&attributes, PTHREAD_EXPLICIT_SCHED);
  pthread_attr_setschedpolicy(&attributes, SCHED_RR);
  const sched_param priority{kFeederPriority};
  pthread_attr_setschedparam(&attributes, &priority);
  int error = pthread_create(&thread_, &attributes, &Feeder::serve, this);
  if (error == EPERM) {
    warning = "the feeding thread may not run in real time (CAP_SYS_NICE, and under cgroup v1 "
              "cpu.rt_runtime_us): a busy host may be reset";
    pthread_attr_setinheritsched(&attributes, PTHREAD_INHERIT_SCHED);
    error = pthread_create(&thread_, &attributes, &Feeder::serve, this);
  }
  pthread_attr_destroy(&attributes);
  if (error != 0) return failure(std::string("no thread to feed the watchdog: ") +
                                 std::strerror(error));
  pthread_setname_np(thread_, "watchdog");
  return success();
}

// The end is moved first and looked at afterwards: had it come before the move, or while this
// thread was held up around it, the window has ended, whatever the feeder has seen meanwhile.
bool Feeder::extend(Instant feed_until) {
  const Instant old{Duration{feed_until_.load()}};
  if (lapse_ != Lapse::none) return false;
  if (feed_until > old) feed_until_ = feed_until.since_boot.count();
  if (proc::raw_now() < old) return true;
  stop(Lapse::window_ended);
  return false;
}

bool Feeder::slow(Instant now) const {
  const Duration since{feeding_since_.load()};
  return slow_.load() ||
         (since != Duration::zero() && now.since_boot - since > kClockGranularity);
}

void Feeder::stop(Lapse why) {
  auto none = Lapse::none;
  lapse_.compare_exchange_strong(none, why);  // the first reason stays
}

void* Feeder::serve(void* raw_self) {
  auto* const self = static_cast<Feeder*>(raw_self);
  const auto pause = pause_of(self->watchdog_);
  const timespec nap{static_cast<time_t>(pause / std::chrono::seconds{1}),
                     static_cast<long>((pause % std::chrono::seconds{1}).count())};
  Clocks before{proc::raw_now(), proc::read_clock(CLOCK_BOOTTIME)};
  while (self->lapse_.load() == Lapse::none) {
    self->cycle(before);
    ::clock_nanosleep(CLOCK_MONOTONIC, 0, &nap, nullptr);
  }
  return nullptr;
}

void Feeder::cycle(Clocks& before) {
  const Clocks now{proc::raw_now(), proc::read_clock(CLOCK_BOOTTIME)};
  if (was_suspended(before, now)) return stop(Lapse::suspended);
  before = now;
  // Read anew just before the call, and again after it: what lies between the two is the only time
  // by which a feed can come too late.
  const auto ahead = proc::raw_now();
  if (ahead.since_boot.count() >= feed_until_.load()) return stop(Lapse::window_ended);
  if (lapse_.load() != Lapse::none) return;
  feeding_since_ = ahead.since_boot.count();
  const bool fed = watchdog_.feed();
  const auto after = proc::raw_now();
  feeding_since_ = 0;
  slow_ = after - ahead > kClockGranularity;
  if (fed)
    last_fed_ = ahead.since_boot.count();
  else
    ++failures_;
  // One that was held up has worked at some moment in between: inside the window it did no harm.
  if (after - ahead > kClockGranularity && after.since_boot.count() >= feed_until_.load())
    stop(Lapse::stalled);
}

}  // namespace wardom::keeper
