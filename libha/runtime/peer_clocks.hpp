// The wall clocks of a domain's hosts, as their beats show them, and the time that most of them
// agree on. For people alone: no decision goes by it. One thread.
#pragma once

#include <chrono>
#include <map>

#include "libha/core/model/inputs.hpp"

namespace wardom::runtime {

class PeerClocks {
 public:
  // Clocks that differ by less agree.
  static constexpr Duration kTolerance = std::chrono::milliseconds{250};

  explicit PeerClocks(HostId self) : self_(self) {}

  void on_beat(HostId from, WallTime sent, Instant now);
  // By how much the host's clock is ahead of the domain's; 0: it agrees, or is not known. Of two
  // groups of one size, the one with the lowest host id counts.
  std::chrono::milliseconds lead(HostId host, core::Now now) const;

 private:
  // A clock as its distance from the own monotonic one. A beat that was held up shows too little,
  // so the highest of this period and the last one counts.
  struct Reading {
    std::int64_t offset_ms{0};
    std::int64_t earlier_offset_ms{0};
    Instant period_began{};
    Instant heard{};
  };

  HostId self_;
  std::map<HostId, Reading> peers_;
};

}  // namespace wardom::runtime
