// The exchange of hosts' reports over the ring: when the own one is sent, and which of the others'
// are kept. While nothing changes, nothing is sent. Pure; one thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "libha/core/base/time.hpp"
#include "libha/port/ring.hpp"
#include "libha/wire/host_report.hpp"

namespace wardom::core {
class Member;
}

namespace wardom::daemon {

class HostReports {
 public:
  static constexpr Duration kMinInterval = std::chrono::milliseconds{500};
  // The ring returns a message to its sender. Until then no other is sent, for so long at most.
  static constexpr Duration kEchoTimeout = std::chrono::seconds{10};
  // A report is missing for so long before that is a problem: a daemon that starts needs a moment.
  static constexpr Duration kReportTimeout = std::chrono::seconds{4};

  HostReports(HostId self, std::uint64_t run) : sent_{self, run} {}

  // Without members: the ring is lost.
  void on_ring(const port::RingMembers& members);
  void on_report(const wire::HostReport& report);
  // The message that is to be sent now for this content, if any. One in which only time spans have
  // changed waits for `refresh`.
  std::optional<wire::HostReport> offer(wire::HostReport content, Duration refresh, Instant now);

  // The newest report of another member of the ring; nullptr: none.
  const wire::HostReport* of(HostId host) const;
  // nullptr: none of the wardomd that is heard there now.
  const wire::HostReport* report_of(const core::Member& member, HostId host, Instant now) const;
  // Hosts that are heard, and have none.
  std::vector<HostId> unreported(const core::Member& member, Instant now) const;
  bool in_ring(HostId host) const;
  std::uint64_t run() const { return sent_.run; }

 private:
  wire::HostReport sent_;
  std::optional<Instant> sent_at_;
  bool awaits_echo_{false};
  bool wanted_{true};  // by a host that lacks it
  std::vector<HostId> ring_;
  std::map<HostId, wire::HostReport> reports_;
};

}  // namespace wardom::daemon
