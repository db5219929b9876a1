// Operators who do everything at once: they migrate, cancel, pause, snapshot, back up, stop and
// start guests, and restart daemons in order. Maintenance, health and balancing go on beside them.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "libha/core/model/inputs.hpp"
#include "test/sim/clockwork.hpp"

namespace wardom::sim {

struct Domain;
struct GuestTruth;
struct Host;

class Operations {
 public:
  explicit Operations(Domain& domain) : d_(domain) {}

  // Until a round's faults are healed.
  void begin();
  // As wardomd does for `guest migrate`: asks the planner, then the queue. kNoHost: it is refused.
  HostId migrate(Host& from, const GuestTruth& guest, HostId to);

  bool is_paused(GuestId guest) const { return paused_.contains(guest); }
  bool is_backed_up(GuestId guest) const;

  // CommandIsTrue. false: it answers none of these operators.
  bool take_reply(const Host& host, const core::Reply& reply);
  void on_runs(const Host& host, GuestId guest);
  // StoppedStaysOff, NewestDisk. `by_wardom`: otherwise by `virsh start`.
  void on_boot(const Host& host, GuestId guest, std::uint32_t version, bool by_wardom);
  // KeepsState
  void on_resume(const Host& host, GuestId guest);
  void on_daemon_start(Host& host);
  // What has arrived, and is held without a resume, is a paused guest like any other.
  void take_paused_arrivals(Host& host);

 private:
  enum class Verb : std::uint8_t { migrate, cancel, start, stop };
  struct Asked {
    Verb verb;
    GuestId guest;
    std::uint64_t daemon_life{0};
    std::set<HostId> ran_on{};  // since it was asked
    HostId to{};                // kNoHost: wherever
  };
  struct Announced {
    core::UnrecordedDefinition told;
    std::uint32_t version{0};
  };

  void operate(GuestTruth& guest, Stream stream);
  void operate_on_running(Host& host, GuestTruth& guest, Stream& stream);
  void restart_daemons(Host& host, Stream stream);
  void command(Host& host, GuestTruth& guest, Verb verb);
  void toggle_pause(Host& host, GuestId guest);
  void watch();
  void announce(Host& host);
  Ticket ask(const Host& host, Asked asked);
  bool awaits_command(GuestId guest) const;

  Domain& d_;
  std::uint64_t requests_{0};
  std::map<std::pair<HostId, Ticket>, Asked> asked_;
  std::set<GuestId> paused_;
  // Paused or resumed during a job: if libvirt's answer is lost, it arrives as it was before.
  std::set<GuestId> toggled_in_job_;
  std::set<GuestId> stopped_;  // by a command that has succeeded
  std::map<GuestId, Time> backups_;
  std::map<std::pair<HostId, GuestId>, Announced> announced_;  // as each host has it on its disk
};

}  // namespace wardom::sim
