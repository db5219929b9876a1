// What makes `status` the same on every host: wardomd reports to the ring what only it knows, and
// keeps what the others report (decision 0042). The core does not know of it, and only MigrationTls
// decides by it. The loop's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "libha/adapters/host/probes/qemu_watch.hpp"
#include "libha/features/host_reports.hpp"
#include "libha/features/status/flap_watch.hpp"
#include "libha/features/status/views.hpp"

namespace wardom::daemon {

// A hung guest is running, as far as libvirt knows.
core::Running running_of(wire::RunState state);

class Overview {
 public:
  using Send = std::function<void(const wire::HostReport&)>;

  // `run`: the number in this daemon's beats.
  Overview(HostId self, std::uint64_t run, const Timing& timing, Send send)
      : self_(self), send_(std::move(send)), reports_(self, run), flaps_(timing) {}
  std::uint64_t run() const { return reports_.run(); }

  void before_turn(std::span<const runtime::Arrival> arrivals, Instant now);
  void on_beat(const Beat& beat, Instant now) { flaps_.on_beat(beat, now); }
  void on_report(const wire::HostReport& report);
  void every_second(const core::Member& member, Instant now);
  // What other hosts repeat every few seconds may not have arrived yet.
  bool has_just_started(Instant now) const {
    return !started_ || now - *started_ < HostReports::kReportTimeout;
  }
  // publish() is to follow the next turn.
  bool due() const { return due_; }
  // Sends the own report, if it has changed or somebody lacks it.
  void publish(const StatusContext& sight);

  const HostReports& reports() const { return reports_; }
  // The guests that run on this host without protection, as it reports them.
  const std::vector<std::string>& unprotected() const { return unprotected_; }
  // Of a guest that its host holds; nullopt: nothing to add to what this host knows anyway.
  std::optional<wire::RunState> run_state(const Sight& sight, const core::GuestView& guest) const;
  // A current reading of that host's BMC, by any host.
  std::optional<core::Power> power(const Sight& sight, HostId host) const;
  // Recurring faults as each host has observed them, this one too.
  std::vector<std::pair<HostId, wire::Observation>> faults_observed(const core::Member& member,
                                                                    Instant now) const;
  // Hung guests, and what flaps on this host.
  void add_own_problems(const Sight& sight, std::vector<core::Problem>& list) const;
  // Daemons that keep crashing, and missing reports.
  void add_observed_problems(const Sight& sight, std::vector<core::Problem>& list) const;

 private:
  wire::HostReport own_report(const StatusContext& sight, bool decides) const;
  bool overdue(HostId host, Instant now) const;
  void add_unreported(const Sight& sight, std::vector<core::Problem>& list) const;

  HostId self_;
  Send send_;
  HostReports reports_;
  FlapWatch flaps_;
  QemuWatch qemus_;
  std::optional<Instant> started_;
  std::map<HostId, Instant> unreported_since_;
  std::vector<std::string> unprotected_;
  bool due_{false};
};

}  // namespace wardom::daemon
