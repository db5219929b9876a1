// Faults that keep coming back, and so may be gone whenever somebody looks: of links, of the disk
// heartbeat, of wardomd and of the services that it uses. For people alone. Pure; one thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libha/core/base/timing.hpp"
#include "libha/core/model/problem.hpp"
#include "libha/runtime/inbox.hpp"
#include "libha/wire/host_report.hpp"

namespace wardom::daemon {

// A fault is named once it has come `times` within `within`, until it stays away for kQuietTime.
struct FlapRule {
  std::size_t times;
  Duration within;
  std::string text() const;  // "at least 3 times within 5 min"
};
inline constexpr Duration kQuietTime = std::chrono::minutes{5};
inline constexpr FlapRule kLinkOutages{3, std::chrono::minutes{5}};
inline constexpr FlapRule kLostBeats{10, std::chrono::minutes{1}};
inline constexpr FlapRule kInterruptions{4, std::chrono::minutes{5}};
// For the end of each remedy.
core::Argument quiet_time();

class Recurrence {
 public:
  void add(const FlapRule& rule, Instant at);
  bool recurs(Instant now) const { return now < until_; }

 private:
  std::vector<Instant> times_;  // the newest ones
  Instant until_{};
};

class FlapWatch {
 public:
  explicit FlapWatch(const Timing& timing) : timing_(timing) {}

  // Before each turn of the loop, with what it is about to take.
  void on_turn(std::span<const runtime::Arrival> arrivals, Instant now);
  void on_beat(const Beat& beat, Instant now);

  // Of other hosts. Which end of a link is at fault takes all hosts' observations to tell.
  std::vector<wire::Observation> observations(Instant now) const;
  // Of this host.
  void add_problems(std::vector<core::Problem>& list, HostId self, Instant now) const;

 private:
  struct LinkState {
    Sequence sequence;
    std::optional<Instant> last;
    Recurrence outages;
    Recurrence losses;
  };
  struct Peer {
    std::uint64_t run{0};
    Incarnation incarnation;
    bool stops{false};  // its newest beat announced that
    std::array<LinkState, kLinks> links;
    Recurrence crashes;
  };
  // Counts the times that it came back: failed attempts to reconnect are one interruption.
  struct Service {
    bool was_up{false};
    bool interrupted{false};
    Recurrence returns;
    void on_down() { interrupted = was_up; }
    void on_up(Instant now);
  };

  void on_arrival(const runtime::Arrival& arrival, Instant now);
  Duration longest_write_gap() const;

  Timing timing_;
  std::optional<Instant> last_turn_;
  Instant stalled_at_{};  // what this process has missed until then says nothing about others
  std::map<HostId, Peer> peers_;
  std::optional<Instant> last_write_;
  Recurrence write_gaps_;
  Service keeper_;
  Service libvirt_;
  Service corosync_;
};

}  // namespace wardom::daemon
