// The cluster's configurable timeouts and the inequalities between them, in one place.
//
// The values come from [timing] and [bmc] of wardom.toml and are the same on all hosts. check()
// runs before anything else uses them. Pure; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/base/time.hpp"

namespace wardom {

// How patient the lease is. `normal` is "default" in wardom.toml, a keyword in C++.
enum class Profile : std::uint8_t { fast, normal, tolerant };

// Clock-rate error of two hosts, of a hardware watchdog, and the granularity of both.
inline constexpr std::int64_t kClockErrorPercent = 1;
inline constexpr std::int64_t kWatchdogErrorPercent = 5;
inline constexpr Duration kClockGranularity = std::chrono::seconds{1};

inline constexpr Duration kBeatIntervalMin = std::chrono::milliseconds{50};
inline constexpr Duration kBeatIntervalMax = std::chrono::seconds{1};
inline constexpr Duration kSuspectAfterMin = std::chrono::milliseconds{150};
inline constexpr Duration kSuspectAfterMax = std::chrono::seconds{10};
inline constexpr Duration kDiskIntervalMin = std::chrono::milliseconds{100};
inline constexpr Duration kDiskIntervalMax = std::chrono::seconds{5};
inline constexpr Duration kPowerPollMin = std::chrono::milliseconds{250};
inline constexpr Duration kPowerPollMax = std::chrono::seconds{30};
inline constexpr Duration kPowerOffAfterMin = std::chrono::seconds{1};
inline constexpr Duration kPowerOffAfterMax = std::chrono::minutes{60};
// M: for so long the grants of a majority extend a lease while the volume is away.
inline constexpr Duration kDefaultMajorityTimeout = std::chrono::minutes{3};
inline constexpr Duration kMajorityTimeoutMax = std::chrono::minutes{10};
inline constexpr Duration kBmcTimeoutMin = std::chrono::milliseconds{200};
inline constexpr Duration kBmcTimeoutMax = std::chrono::seconds{10};
inline constexpr Duration kIsolationDelayMin = std::chrono::seconds{2};
inline constexpr Duration kIsolationDelayMax = std::chrono::minutes{10};
inline constexpr Duration kShutdownPatienceMin = std::chrono::seconds{1};
inline constexpr Duration kShutdownPatienceMax = std::chrono::minutes{30};

struct Timing {
  Profile profile{Profile::normal};
  Duration feed_window{std::chrono::seconds{20}};  // T_F: a heartbeat write extends life so long
  Duration watchdog{std::chrono::seconds{10}};     // W: from the last feed to the reset, at worst
  Duration beat_interval{std::chrono::milliseconds{100}};  // between two beats on one link
  Duration suspect_after{std::chrono::milliseconds{400}};  // silence on both links makes a suspect
  Duration disk_interval{std::chrono::milliseconds{250}};  // between two disk heartbeats
  Duration power_poll{std::chrono::seconds{1}};        // between two power readings of a live host
  Duration bmc_timeout{std::chrono::seconds{2}};       // [bmc] session_timeout: one answer at most
  // No host is powered off for a shorter silence. nullopt: the profile's default, which other
  // values may exceed; see power_off_wait().
  std::optional<Duration> power_off_after{};
  // [isolation] delay: so long a host stands apart before its guests' responses begin.
  Duration isolation_delay{std::chrono::seconds{10}};
  // [isolation] patience: with a guest that was asked to shut down. More than the 90 s that systemd
  // gives a service that does not stop, or such a guest would be killed just before it ends.
  Duration shutdown_patience{std::chrono::minutes{2}};
  // [bmc] power_on: a host that was powered off for its silence is powered on after the verdict.
  bool power_on_again{true};
  friend bool operator==(const Timing&, const Timing&) = default;
};

// The defaults with the profile's T_F and W.
Timing timing_of(Profile profile);

// D: how long an observer must see a slot silent before its lease has expired for certain.
// With a host's own T_F and W, as its slot states them, or those of the profile.
Duration lease_silence(Duration feed_window, Duration watchdog);
inline Duration lease_silence(const Timing& timing) {
  return lease_silence(timing.feed_window, timing.watchdog);
}

// How long a real time may take by this host's clock, should that run fast.
constexpr Duration counted_by_clock(Duration real) {
  return real + real * kClockErrorPercent / 100 + Duration{1};
}

// By how much a majority timeout prolongs D: one clock may run slow, and the other fast.
constexpr Duration majority_silence(Duration timeout) {
  return timeout == Duration::zero() ? timeout : counted_by_clock(counted_by_clock(timeout));
}

// The same for an L_late: what is off at once needs no clock.
constexpr Duration late_wait(Duration late) {
  return late == Duration::zero() ? late : counted_by_clock(late);
}

// One inequality that does not hold. `key` is the key of wardom.toml that should change, such as
// "timing.suspect_after".
struct TimingFault {
  std::string key;
  std::string what;  // what is wrong and what to do
};

// Every range and inequality that `timing` breaks; empty when it may be used.
std::vector<TimingFault> check(const Timing& timing);

// A slot that has not grown for longer than this, as read, counts as silent. Two intervals and a
// suspicion: one late write and one late read on a busy store are not silence.
constexpr Duration disk_silent_after(const Timing& t) {
  return 2 * t.disk_interval + t.suspect_after;
}
// Beside a BMC that reads off, a slot that was seen to stand for longer than this counts as silent:
// a heartbeat interval, and as much again as a beat may be late, since a writer is not punctual.
constexpr Duration slot_misses_one(const Timing& t) { return t.disk_interval + t.beat_interval; }
// Within this time of a change of its links a member notices it, its slot says so, and that has
// been read.
constexpr Duration links_told_within(const Timing& t) {
  return t.suspect_after + t.disk_interval + disk_silent_after(t);
}
// Within this time of a life sign a BMC must have read on to be believed, one answer's time
// allowed. A longer gap in this host's own attention may hide how a silence began.
constexpr Duration bmc_word_lasts(const Timing& t) { return t.power_poll + t.bmc_timeout / 2; }
// No host is powered off for a shorter silence. The default outlasts a change of spanning tree or
// LACP, which can take both links at once.
constexpr Duration power_off_wait(const Timing& t) {
  return t.power_off_after.value_or(std::chrono::seconds{t.profile == Profile::fast ? 3 : 10});
}
// While a member is suspect its slot is read and its BMC is asked this often.
constexpr Duration inquiry_interval(const Timing& t) { return t.beat_interval / 2; }
// A host under a lease kills its guests so long after its last heartbeat that was acknowledged.
constexpr Duration self_fence_after(Duration feed_window) { return feed_window * 3 / 4; }
// How long a request to the volume may stay unanswered before it counts as failed.
constexpr Duration volume_patience(const Timing& t) { return t.feed_window / 4; }

// A start that libvirt has not finished by then is called off (core/guests/start_watch.hpp).
constexpr Duration start_timeout(const Timing& t) {
  constexpr Duration kLeast = std::chrono::seconds{20};
  return 2 * t.feed_window > kLeast ? 2 * t.feed_window : kLeast;
}
// So long a libvirtd that answers has to go on with a start whose answer was lost, or to end one.
constexpr Duration libvirt_grace(const Timing& t) { return t.feed_window / 4; }

// How often a member reads its domain's slots that neither decides nor stands by, while nobody is
// silent: only to know that its reads complete.
constexpr Duration seldom_read_interval(const Timing& t) { return t.feed_window / 4; }

// "400ms", "2s", "1m": as wardom.toml spells it.
std::string to_text(Duration duration);
const char* to_text(Profile profile);

}  // namespace wardom
