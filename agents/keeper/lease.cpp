#include "agents/keeper/lease.hpp"

#include <unistd.h>

#include <algorithm>
#include <sstream>

#include "agents/keeper/drain.hpp"
#include "agents/keeper/identity.hpp"
#include "agents/keeper/run_versions.hpp"
#include "libha/adapters/volume/disk/block_io.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/base/proc/replace_file.hpp"
#include "libha/adapters/volume/watchdog/descriptor_store.hpp"
#include "libha/adapters/volume/watchdog/holder.hpp"
#include "libha/adapters/volume/watchdog/lab_watchdog.hpp"
#include "libha/adapters/volume/watchdog/linux_watchdog.hpp"
#include "libha/adapters/volume/watchdog/measurement.hpp"
#include "libha/adapters/volume/watchdog/suspend.hpp"

namespace wardom::keeper {
namespace {

using disk::raw_now;

std::string ms_text(Duration d) { return std::to_string(whole_ms(d)) + " ms"; }

void write_ride(std::ostream& out, const Ride::Kept& ride) {
  out << "ride " << ride.rides_out << ' ' << ride.majority.timeout_ms << ' '
      << ride.majority.directory << ' ' << ride.granted_by_all.since_boot.count() << ' '
      << ride.unasked.size();
  for (const HostId host : ride.unasked) out << ' ' << host.value;
  out << ' ' << ride.guardian.value << " end\n";
}

std::optional<Ride::Kept> read_ride(std::istream& in) {
  Ride::Kept ride;
  std::int64_t granted = 0;
  std::size_t unasked = 0;
  in >> ride.rides_out >> ride.majority.timeout_ms >> ride.majority.directory >> granted >> unasked;
  if (!in || granted < 0 || unasked > kMaxUnasked) return std::nullopt;
  ride.granted_by_all = Instant{Duration{granted}};
  ride.unasked.resize(unasked);
  for (HostId& host : ride.unasked) in >> host.value;
  in >> ride.guardian.value;
  std::string end;
  return in >> end && end == "end" ? std::optional(ride) : std::nullopt;
}

}  // namespace

std::string encode_window(const KeptWindow& w) {
  std::ostringstream text;
  text << kWindowLine << '\n'
       << to_uuid(w.boot_id) << ' ' << w.t_f.count() << ' '
       << w.ladder.submitted.since_boot.count() << ' '
       << w.ladder.granted.since_boot.count() << ' ' << w.ladder.lease << ' '
       << w.ladder.killing << ' ' << w.ladder.ended << ' ' << w.ladder.released << ' '
       << w.timeout.count() << ' '
       << w.disarmed << ' ' << w.ladder.rests << " end\n"
       << (w.ladder.idle ? "idle\n" : "");  // the first release reads no further than `end`
  // A keeper that does not know this line drops it, so it is never older than a heartbeat.
  if (w.ride) write_ride(text, *w.ride);
  return text.str();
}

std::optional<KeptWindow> decode_window(const std::string& text, const Bits128& boot_id) {
  std::istringstream in(text);
  std::string first, boot, end;
  std::int64_t t_f = 0, submitted = 0, granted = 0, timeout = 0;
  KeptWindow w;
  if (!std::getline(in, first) || first != kWindowLine) return std::nullopt;
  if (!(in >> boot >> t_f >> submitted >> granted >> w.ladder.lease >> w.ladder.killing >>
        w.ladder.ended >> w.ladder.released >> timeout >> w.disarmed >> w.ladder.rests >> end))
    return std::nullopt;
  const auto bits = parse_bits(boot);
  if (!bits || *bits != boot_id || t_f <= 0 || submitted < 0 || granted < 0 || timeout < 0 ||
      end != "end")
    return std::nullopt;
  for (std::string more; in >> more;) {
    if (more == "idle") w.ladder.idle = true;
    if (more == "ride") w.ride = read_ride(in);
  }
  w.boot_id = *bits;
  w.t_f = Duration{t_f};
  w.ladder.submitted = Instant{Duration{submitted}};
  w.ladder.granted = Instant{Duration{granted}};
  w.timeout = Duration{timeout};
  return w;
}

Lease::Lease(const Options& options, const Bits128& boot_id, disk::Completions& completions)
    : options_(options),
      boot_id_(boot_id),
      completions_(completions),
      held_(watchdog::kept_descriptor(kKeptWatchdog)) {
  resume(raw_now());
}

// A keeper that comes back in time goes on feeding before it has the volume again: its
// predecessor's window still runs. One that comes too late, or cannot say when the window ends,
// never feeds.
//
// The watchdog keeps the timeout that the lease was published with. A longer one would let this
// host live beyond what others have read in its slot, until they have read a new one; a shorter one
// would take from it, unasked, the time that it counts on.
void Lease::resume(Instant now) {
  const auto text = proc::read_file(options_.run_dir + "/window");
  auto kept = (text ? decode_window(*text, boot_id_) : std::nullopt).value_or(KeptWindow{});
  // One without the other is none: then the guests are looked for anew.
  if (const auto released = load_released(options_.run_dir, boot_id_); released && released.value())
    released_ = released.value();
  kept.ladder.released = kept.ladder.released && released_;
  if (!kept.ladder.lease && kept.disarmed && held_) return finish_leaving(kept.timeout);
  if (!kept.ladder.lease && !held_) return;
  if (!kept.ladder.lease) {
    ladder_.emplace(std::chrono::seconds{1});
    ladder_->hold_lease();
    ladder_->lapse();
    return log(Severity::error, "a watchdog is armed, but " + options_.run_dir +
                                    "/window does not say until when it may be fed: it is not fed "
                                    "and resets this host");
  }
  ladder_.emplace(kept.t_f);
  ladder_->resume(kept.ladder, now);
  rest_kept_ = kept.ladder.rests;
  if (kept.ride) ride_.emplace(options_.ride_out, kept.t_f).resume(*kept.ride);
  const auto own = load_incarnation(options_.run_dir, boot_id_);
  stays_up_ = options_.stay_up && own && own->stays_up;
  if (ladder_->kept().killing && !ladder_->released())
    lingers_ = "an earlier keeper has begun to kill the guests, and what it saw is not known";
  timeout_ = kept.timeout;
  if (ladder_->rung(now) == Rung::ended) return;
  // An idle host's keeper has stopped. Its window counts on without a watchdog.
  if (kept.disarmed) {
    ladder_->set_disarmed();
    return held_ ? finish_leaving(kept.timeout) : void();
  }
  auto opened = open_watchdog();
  if (!opened) {
    ladder_->lapse();
    return log(Severity::error, "the watchdog of the running lease cannot be had again: " +
                                    opened.error().message);
  }
  take(std::move(opened).value(), false);
}

bool Lease::begin(Duration t_f, Duration late, const Incarnation& incarnation, bool stays_up) {
  late_ = late;
  stays_up_ = stays_up;
  t_f_ = t_f;
  if (ladder_ && ladder_->rests()) {
    ladder_->set_window(t_f);
    ride_.reset();
  }
  // Of a lease that has come to its end nothing is published any more, see published().
  if (ladder_ && ladder_->has_lease() && ladder_->window() != t_f && !ladder_->kept().killing)
    return ended();
  if (!ladder_ || !ladder_->has_lease()) ladder_.emplace(t_f);
  // Whatever became of the window: nothing is started under an incarnation that is over.
  if (released_ == incarnation && !ladder_->released()) ladder_->release(raw_now());
  if (ladder_->released() && released_ != incarnation) {
    ladder_->renew();
    *std::exchange(cancelled_, std::make_shared<std::atomic<bool>>(false)) = true;
    look_at_.reset();
    lingers_.clear();
    ride_.reset();  // what the old one has noted and named is over with it
  }
  if (!ride_) ride_.emplace(options_.ride_out, t_f);
  return true;
}

void Lease::submitted(Instant at, const Slot& slot) {
  const auto before = ride_terms();
  if (ride_) ride_->submitted_slot(at, slot);
  keep_if_changed(before);
}

// None if others may read another slot than was written.
std::optional<Ride::Kept> Lease::ride_terms() const {
  return ride_ && ladder_->has_lease() && !ladder_->distrusted() ? ride_->kept() : std::nullopt;
}

// A successor must not take grants on terms that no longer hold.
void Lease::keep_if_changed(const std::optional<Ride::Kept>& terms) {
  if (terms && terms != ride_terms() && !keep()) ::unlink((options_.run_dir + "/window").c_str());
}

std::optional<Instant> Lease::asks_from() const {
  return ladder_ && ride_ && ride_->takes_part() ? ladder_->asks_from() : std::nullopt;
}

std::optional<Instant> Lease::stamp(Instant now) {
  const auto from = asks_from();
  if (!from || now < ride_->due(*from)) return std::nullopt;
  return ride_->stamp(now);
}

bool Lease::needs_grants(Instant now) const {
  const auto from = asks_from();
  return from && now >= *from;
}

// Kept first, as with a heartbeat.
void Lease::extend(const Grants& grants, Instant now) {
  const auto from = ride_ ? ride_->accept(grants, ladder_->kept().submitted) : std::nullopt;
  if (!from || !ladder_->extend_by_grants(*from, now)) return;
  if (!std::exchange(on_grants_, true))
    log(Severity::warning, "no heartbeat is acknowledged, and the other hosts grant: lives on "
                           "beyond its window, keeps its guests, starts none");
  keep();
  if (feeder_ != nullptr && !feeder_->extend(ladder_->feed_until())) ladder_->lapse();
}

void Lease::acknowledged(Instant submitted, Instant now, bool may_begin) {
  if (stopped()) return;
  if (ride_) ride_->acknowledged(submitted);
  const bool anew = ladder_ && ladder_->renewed();
  if (anew) ladder_->set_window(t_f_);
  if (!ladder_ || !ladder_->extend(submitted, now)) return;
  if (anew) {
    on_grants_ = false;
    killing_ = false;
    look_at_.reset();
    told_left_.clear();
    log(Severity::notice, "goes on under a new incarnation, with no guest");
  }
  if (std::exchange(on_grants_, false))
    log(Severity::notice, "heartbeats are acknowledged again: the window rests on them");
  // That heartbeat said neither `idle` nor a lease: the watchdog is armed as after a boot.
  if (feeder_ == nullptr && ladder_->has_lease()) {
    ladder_->release_lease();
    keep();
  }
  // Kept first: a successor then never feeds longer than this, and never less by more than a beat.
  if (ladder_->has_lease()) keep();
  if (feeder_ != nullptr && !feeder_->extend(ladder_->feed_until())) ladder_->lapse();
  if (may_begin && feeder_ == nullptr && options_.watchdog_device && now >= arm_again_ &&
      ladder_->rung(now) == Rung::full)
    arm(now);
}

void Lease::read_back(bool good, Instant issued) {
  const auto before = ride_terms();
  if (ladder_) ladder_->read_back(good, issued);
  keep_if_changed(before);
}

// Kept last: a keeper that starts in between takes the rungs, and rests again with its own slot.
void Lease::rest(Instant now) {
  if (!ladder_ || ladder_->rests() || !ladder_->rest(now)) return;
  rest_kept_ = true;
  keep();
  on_grants_ = false;
  log(Severity::notice, "the lease rests while the volume is held: guests run on, and this host's "
                        "silence proves nothing");
  if (feeder_ != nullptr && !feeder_->extend(ladder_->feed_until())) ladder_->lapse();
}

void Lease::begin_idle(Instant now) {
  if (!ladder_ || idle() || !ladder_->set_idle(true, now) || !idle()) return;
  keep();
  log(Severity::notice, "this host is idle: it publishes no lease, and is not reset if it loses "
                        "the volume");
}

// Kept first: a successor that took the host for idle would outlive a published lease.
bool Lease::end_idle(Instant now) {
  if (!idle()) return true;
  if (!ladder_->set_idle(false, now)) return false;
  if (!keep()) {
    ladder_->set_idle(true, now);
    return false;
  }
  log(Severity::notice, "this host takes its lease again");
  return true;
}

bool Lease::in_window(Instant now) {
  const auto rung = ladder_ ? ladder_->rung(now) : Rung::no_window;
  return rung == Rung::full || rung == Rung::no_starts;
}

void Lease::wake(Instant now) {
  if (ladder_) ladder_->wake(now);
}

// The run directory says so first. A keeper that is killed in the midst of it leaves a successor
// that goes on leaving, and not one that feeds a watchdog which the next close would stop.
bool Lease::leave() {
  if (!ladder_ || !ladder_->has_lease()) return true;
  ladder_->release_lease();
  return disarm();
}

bool Lease::disarm() {
  if (feeder_ != nullptr) feeder_->stop(Lapse::left);
  const auto keep_left = [&](bool disarmed) {
    return proc::swap_file(
        options_.run_dir + "/window",
        encode_window({boot_id_, ladder_->window(), ladder_->kept(), timeout_, disarmed,
                       ride_terms()}));
  };
  if (auto kept = keep_left(true); !kept) {
    log(Severity::error, kept.error().message + ": the watchdog stays armed, and resets this host");
    return false;
  }
  const auto disarmed = watchdog_ == nullptr ? success() : watchdog_->disarm();
  if (!disarmed) {
    log(Severity::error, "the watchdog cannot be disarmed, and resets this host: " +
                             disarmed.error().message);
    if (auto kept = keep_left(false); !kept) log(Severity::error, kept.error().message);
    return false;
  }
  if (watchdog_ == nullptr || watchdog_->facts().lab) return true;
  const auto forgotten = watchdog::forget_descriptor(kKeptWatchdog);
  if (!forgotten)
    log(Severity::error,
        forgotten.error().message + ": the watchdog stays open there, and resets this host");
  return forgotten.has_value();
}

// With nowayout the run directory stays as it is: the next keeper feeds on, and sets the timeout
// back before it publishes a lease. An idle host's window stays on record: if it ends before the
// next keeper writes a heartbeat, others may have called this incarnation released.
void Lease::stop_unleased() {
  if (watchdog_ == nullptr || stopped()) return;
  if (!watchdog_->facts().nowayout && !shared_) {
    if (idle() ? disarm() : leave()) watchdog_ = nullptr;
    return;
  }
  feeder_->stop(Lapse::left);
  if (const auto set = watchdog_->lengthen(kLongestTimeout))
    lengthened_ = set.value();
  else
    log(Severity::error, set.error().message);
}

void Lease::close_watchdog() {
  if (watchdog_ == nullptr || watchdog_->descriptor() < 0) return;
  feeder_->stop(Lapse::left);
  ::close(watchdog_->descriptor());
}

std::optional<Lease::Reset> Lease::reset_after() const {
  if (watchdog_ == nullptr) return std::nullopt;
  if (lengthened_) return Reset{*lengthened_, *lengthened_};
  const auto timeout = watchdog_->facts().timeout;
  return Reset{timeout, worst_.value_or(timeout)};
}

// What the slot says of W no longer holds then. It need not: no guest has run here that a reset
// would have to end, and libvirt, which could start one, has stopped.
void Lease::await_shutdown() {
  if (watchdog_ == nullptr || ended()) return;
  if (feeder_ != nullptr) feeder_->stop(Lapse::left);
  if (const auto done = watchdog_->lengthen(kShutdownTakes); !done)
    log(Severity::warning, done.error().message + ": a shutdown that takes longer ends in a reset");
}

// An earlier keeper left, and its supervisor still has the watchdog, unfed. The slot has said
// `left` since; what was to disarm it may have been lost.
void Lease::finish_leaving(Duration timeout) {
  log(Severity::notice, "this host has left, and its watchdog is still open: disarms it");
  auto device = watchdog::LinuxWatchdog::adopt(*held_, "kept open", timeout);
  auto done = device ? device.value()->disarm() : Result<void>(device.error());
  if (done) done = watchdog::forget_descriptor(kKeptWatchdog);
  held_.reset();
  if (!done)
    log(Severity::error, "the watchdog cannot be disarmed, and resets this host: " +
                             done.error().message);
}

// --- the watchdog

// With the timeout that the lease stands on.
Result<std::unique_ptr<port::Watchdog>> Lease::open_watchdog() {
  if (!options_.watchdog_device && !held_)
    return failure("watchdog.device is not configured any more");
  const auto device = options_.watchdog_device.value_or("that is not configured any more");
  if (options_.watchdog_lab) {
    auto lab = watchdog::LabWatchdog::open(device, timeout_);
    if (!lab) return lab.error();
    return std::unique_ptr<port::Watchdog>(std::move(lab).value());
  }
  if (!held_ && !watchdog::has_descriptor_store())
    return failure("nobody keeps the watchdog open when this keeper ends, which would feed it; "
                   "run it under systemd with FileDescriptorStoreMax=1");
  auto real = held_ ? watchdog::LinuxWatchdog::adopt(*held_, device, timeout_)
                    : watchdog::LinuxWatchdog::open(device, timeout_);
  if (!real) return real.error();
  return std::unique_ptr<port::Watchdog>(std::move(real).value());
}

Result<Duration> Lease::worst_of(const port::WatchdogFacts& facts) {
  if (facts.lab) return facts.timeout + watchdog::kLabLateness;
  auto measured = watchdog::load_measurement(options_.measurement);
  if (!measured) return measured.error();
  other_kernel_ = measured.value().fingerprint != facts.fingerprint;
  if (!other_kernel_) {
    const auto kept =
        watchdog::record_hardware(options_.measurement, measured.value(), facts.hardware);
    if (!kept)
      log(Severity::warning, kept.error().message + ": a kernel update needs a new measurement");
  } else if (!watchdog::same_hardware(options_.measurement, measured.value(), facts.hardware)) {
    return failure(options_.measurement + ": was measured with another driver, BIOS, kernel or "
                   "timeout; measure again (`wardomctl host measure-watchdog`)");
  }
  // A chip that was seen to reset early may take its whole time once.
  return std::max(measured.value().worst, facts.timeout);
}

// Only right after an acknowledged heartbeat, so well inside the window. The run directory says
// that there is a lease before the device is opened.
void Lease::arm(Instant now) {
  arm_again_ = now + kArmAgainAfter;
  if (!options_.watchdog_lab) {
    // Not even opened without a measurement: nothing would be gained by the risk of a reset.
    if (auto measured = watchdog::load_measurement(options_.measurement); !measured) {
      const auto holder = watchdog::find_holder(*options_.watchdog_device);
      if (!holder) return cannot_arm(measured.error().message, now);
      return cannot_arm("watchdog " + *options_.watchdog_device + " is not measured, and " +
                            holder->who + "; " + holder->remedy +
                            ". Then run `wardomctl host measure-watchdog`", now);
    }
  }
  if (!options_.watchdog_lab && !watchdog::suspend_is_excluded())
    return cannot_arm("this machine can be put to sleep, which stops its watchdog; run `systemctl "
                      "mask sleep.target`", now);
  timeout_ = options_.watchdog_timeout;
  ladder_->hold_lease();
  if (!keep()) {
    ladder_->release_lease();
    return;
  }
  auto opened = open_watchdog();
  auto worst = opened ? worst_of(opened.value()->facts()) : Result<Duration>(Duration{});
  if (opened && !worst && opened.value()->disarm()) opened = failure(worst.error().message);
  if (!opened) {
    ladder_->release_lease();
    keep();
    return cannot_arm(opened.error().message, now);
  }
  unarmed_.reset();
  arm_trouble_.gone("the watchdog can be used");
  take(std::move(opened).value(), true);
}

void Lease::cannot_arm(const std::string& why, Instant now) {
  const auto text = "no lease is published: " + why;
  arm_trouble_.present(text, now);
  const auto end = text.find("; ");
  unarmed_ = {text.substr(0, end),
              end == std::string::npos
                  ? "check watchdog.device in wardom.toml, and that its driver is loaded"
                  : text.substr(end + 2)};
}

void Lease::take(std::unique_ptr<port::Watchdog> watchdog, bool fresh) {
  watchdog_ = watchdog.release();
  const auto& facts = watchdog_->facts();
  // Before anything is read from a disk, which may hang.
  feeder_ = new Feeder(*watchdog_);
  std::string warning;
  if (auto started = feeder_->start(ladder_->feed_until(), warning); !started) {
    ladder_->lapse();
    return log(Severity::error, started.error().message);
  }
  if (auto worst = worst_of(facts))
    worst_ = worst.value();
  else
    cannot_arm("this watchdog cannot be disarmed, so this host lives by its window, but " +
                   worst.error().message, raw_now());
  if (facts.lab || held_) {
    // Nothing to hand over.
  } else if (auto kept = watchdog::keep_descriptor(kKeptWatchdog, watchdog_->descriptor()); !kept) {
    log(Severity::error, kept.error().message + ": no lease is published");
    worst_.reset();
  }
  if (!warning.empty()) log(Severity::warning, warning);
  log(Severity::notice, std::string(fresh ? "feeds" : "goes on feeding") + " the watchdog \"" +
                            facts.driver + "\" (timeout " + ms_text(facts.timeout) + ", W " +
                            (worst_ ? ms_text(*worst_) : "not measured") +
                            (facts.nowayout ? ", nowayout" : "") + ")");
  if (facts.lab)
    log(Severity::warning, "this is the lab's watchdog: it protects no real guest");
  if (!facts.lab && facts.driver.find("Software") != std::string::npos)
    log(Severity::warning, "softdog is part of the kernel that it watches: a hung kernel is not "
                           "reset by it; use a hardware watchdog");
}

// --- time

void Lease::tick(Instant now, bool lists_guests) {
  lists_guests_ = lists_guests;
  if (!ladder_ || stopped()) return;
  if (feeder_ != nullptr && feeder_->lapse() != Lapse::none && !ended()) {
    ladder_->lapse();
    log(Severity::error, std::string("the lease has ended: ") + to_text(feeder_->lapse()));
  }
  if (feeder_ != nullptr && feeder_->failures() != told_failures_) {
    told_failures_ = feeder_->failures();
    feed_trouble_.present("the watchdog's driver refuses to be fed", now);
  }
  ladder_->stay_up(now);
  if (feeder_ != nullptr && !ended() &&
      (ladder_->quiet_since() || ladder_->released() || ladder_->rests() || idle()) &&
      !feeder_->extend(ladder_->feed_until()))
    ladder_->lapse();
  if (idle() && ladder_->rung(now) == Rung::killing) {
    if (lists_guests) lapse("a guest is listed, though this host was idle when its window ended");
    may_release_ = !lists_guests && !ladder_->released();
  }
  if (const auto rung = ladder_->rung(now); rung != told_rung_) {
    told_rung_ = rung;
    if (ladder_->has_lease()) keep();
    if (rung == Rung::ended && feeder_ != nullptr) feeder_->stop(Lapse::window_ended);
    tell(rung);
    if ((rung == Rung::killing && !idle()) || rung == Rung::ended) kill(now);
  }
  if (look_at_ && now >= *look_at_ && !looking_ && !ladder_->renewed()) look(now);
}

void Lease::lapse(const std::string& why) {
  if (!ladder_ || ended()) return;
  log(Severity::error, why + ": the watchdog resets this host");
  ladder_->lapse();
}

void Lease::tell(Rung rung) {
  switch (rung) {
    case Rung::no_window:
    case Rung::rests: break;
    case Rung::full: log(Severity::info, "the lease is good"); break;
    case Rung::no_starts:
      log(Severity::warning, "no heartbeat was acknowledged for T_F/2: no guest is started here");
      break;
    case Rung::killing:
      if (idle())
        return log(Severity::warning, "no heartbeat was acknowledged for 3/4 T_F: this host is "
                                      "idle and stays up, and its incarnation is over");
      log(Severity::error, "no heartbeat was acknowledged for 3/4 T_F: kills the protected guests");
      break;
    case Rung::ended:
      log(Severity::error, "the feed window has ended: the watchdog is not fed any more in this "
                           "boot, and resets this host");
      break;
  }
}

void Lease::kill(Instant now) {
  if (killing_) return;
  killing_ = true;
  look(now);
}

// Kills what there is, and sees whether anything is left.
void Lease::look(Instant now) {
  look_at_.reset();
  // At the window's end the hardware takes over; a window that lapsed leaves the watchdog's time.
  const auto until = std::max(ladder_->feed_until(), now + options_.watchdog_timeout);
  KillRules rules;
  rules.strict = stays_up_ || ladder_->released();
  rules.lab = options_.watchdog_lab;
  rules.expects_list = lists_guests_;
  // In the lab a host is a network namespace, and the keeper is in it.
  if (rules.lab) rules.host = "self";
  auto work = [this, list = options_.run_dir + "/" + wire::kGuestListName, until, begun = now,
               volume = options_.volume_path, rules, cancelled = cancelled_,
               // What was queued when it was released was waited for.
               drains = stays_up_ && !ladder_->released()]() mutable {
    rules.cancelled = cancelled.get();
    const auto report = kill_guests(list, until, raw_now, "/proc", "/sys/fs/cgroup", rules);
    const auto left =
        drains && report.gone ? undrained(volume, rules.host) : std::string();
    completions_.post([this, report, left, begun, cancelled] {
      if (*cancelled)
        looking_ = false;  // a new incarnation has begun
      else
        looked(report, left, begun, raw_now());
    });
  };
  looking_ = killer_.submit(std::move(work));
  if (!looking_) log(Severity::error, "no thread for killing guests");
}

void Lease::looked(const KillReport& report, const std::string& left, Instant begun, Instant now) {
  looking_ = false;
  if (!killing_) return;  // a new incarnation has begun
  // What one look has seen holds for all later ones: the process is gone, and what it began is not.
  if (lingers_.empty()) lingers_ = report.lingers;
  const std::string why = !lingers_.empty() && stays_up_ && !ladder_->released() ? lingers_ : left;
  const std::string found = "protected guests: " + std::to_string(report.listed) + " listed, " +
                            std::to_string(report.killed) + " processes killed, " +
                            std::to_string(report.remaining) + " still there" +
                            (report.open > 0 ? ", " + std::to_string(report.open) +
                                                   " starts not settled"
                                             : "") +
                            (why.empty() ? "" : "; " + why);
  if (found != told_left_) {
    if (!report.trouble.empty()) log(Severity::error, report.trouble);
    log(report.gone && why.empty() ? Severity::notice : Severity::error, found);
    told_left_ = found;
  }
  if (!stays_up_ && !ladder_->released()) return;  // the hardware has the word
  const bool none = report.gone && why.empty();
  if (!none || report.killed > 0) {
    may_release_ = false;
    if (ladder_->released())
      log(Severity::error, "a protected guest was started under an incarnation that is released: "
                           "the watchdog resets this host");
    ladder_->disturbed(now);
  }
  const bool fresh = !ladder_->quiet_since();
  if (!none || ladder_->released() || !ladder_->quiet(now)) {
    if (!ended()) look_at_ = now + (none ? kLookEvery : Duration{kKillAgainEvery});
    return;
  }
  if (fresh) log(Severity::notice, "no protected guest is left here: this host stays up");
  look_at_ = now + kLookEvery;
  if (!late_) return;
  const auto due = *ladder_->quiet_since() + counted_by_clock(*late_);
  may_release_ = begun >= due;
  if (now < due) look_at_ = std::min(*look_at_, due);
}

void Lease::released(const Incarnation& incarnation, Instant now) {
  released_ = incarnation;
  may_release_ = false;
  ladder_->release(now);
  keep();
  log(Severity::notice, "incarnation " + to_text(incarnation) + " is released: it holds no guest, "
                        "and starts none any more");
}

std::optional<Incarnation> Lease::released() const {
  return ladder_ && ladder_->released() ? released_ : std::nullopt;
}

std::optional<Instant> Lease::next_deadline(Instant now) const {
  if (!ladder_) return std::nullopt;
  auto next = ladder_->next_deadline(now);
  const auto asks = asks_from();
  if (asks && (!next || ride_->due(*asks) < *next)) next = ride_->due(*asks);
  return look_at_ && !looking_ ? std::min(next.value_or(*look_at_), *look_at_) : next;
}

bool Lease::keep() {
  const auto kept = proc::swap_file(
      options_.run_dir + "/window",
      encode_window({boot_id_, ladder_->window(), ladder_->kept(), timeout_,
                     idle() && watchdog_ == nullptr, ride_terms()}));
  if (!kept) {
    keep_trouble_.present(kept.error().message + ": a restarted keeper could not feed on",
                          raw_now());
    return false;
  }
  rest_kept_ = ladder_->rests();
  keep_trouble_.gone("the window is kept again");
  return true;
}

// --- what others see

Lease::Published Lease::published(Instant now) {
  if (rest_kept_ || (t_f_ != Duration{} && ladder_ && ladder_->window() != t_f_)) return {};
  if (feeder_ == nullptr || !worst_ || feeder_->lapse() != Lapse::none) return {};
  // A driver that refuses, or hangs, leaves open when this host will be reset, and whether at all.
  if (now - feeder_->last_fed() > watchdog_->facts().timeout || feeder_->slow(now)) return {};
  const auto w = std::chrono::ceil<std::chrono::milliseconds>(*worst_).count();
  return {static_cast<std::uint32_t>(w), watchdog_->facts().fingerprint};
}

wire::RightsMessage Lease::rights(Instant now) {
  if (!ladder_) return {};
  ladder_->rung(now);
  return {ladder_->state(),
          static_cast<std::uint64_t>(ladder_->act_until().since_boot.count()),
          static_cast<std::uint64_t>(ladder_->feed_until().since_boot.count()),
          ladder_->on_grants(), released().value_or(Incarnation{})};
}

std::vector<wire::KeeperTrouble> Lease::troubles() const {
  std::vector<wire::KeeperTrouble> found;
  if (unarmed_) found.push_back(*unarmed_);
  if (worst_ && other_kernel_)  // without a remedy it is a note
    found.push_back({"its watchdog was measured under another kernel, and that still counts; run "
                     "`wardomctl host measure-watchdog` at its next maintenance", {}});
  if (!ladder_ || !ladder_->has_lease() || timeout_ == Duration::zero()) return found;
  const std::string remedy =
      "it counts when this host has left (no guest, wardomd and wardom-keeper stopped) or rebooted";
  if (!options_.watchdog_device)
    found.push_back({"watchdog.device was taken out of wardom.toml, and this host's lease still "
                     "stands on it: it is fed as before", remedy});
  else if (timeout_ != options_.watchdog_timeout)
    found.push_back({"watchdog.timeout is " + ms_text(options_.watchdog_timeout) +
                         " in wardom.toml, and this host's lease stands on " + ms_text(timeout_) +
                         ": the watchdog keeps that", remedy});
  return found;
}

}  // namespace wardom::keeper
