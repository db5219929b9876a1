// Which guests would find no place, were their host dead: known before the day it matters.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libha/core/member/member.hpp"

namespace wardom::daemon {

class Foresight {
 public:
  // Asks the planner about one host, the next one: a plan takes a moment, and beats do not wait.
  void look(const core::Member& member, Instant now);
  // Their names, by host; a host of which all guests have a place is not in it.
  const std::map<HostId, std::vector<std::string>>& unplaced() const { return unplaced_; }
  // Of so many hosts that die the guests would find room, up to placement.tolerate; nullopt: that
  // is 0, or it is not known yet.
  std::optional<unsigned> tolerated() const { return tolerated_; }
  // The same up to api::kMostSpareHosts, whatever is wanted, and with the guests' rules and needs.
  std::optional<unsigned> spare_hosts() const;
  // The first of unplaced() of that host; nullptr: none.
  const core::Foreseen* first_unplaced(HostId host) const;
  // Of a guest whose host is silent, or was until its death; nullptr: not known.
  const core::Foreseen* restart_of(GuestId guest) const;

 private:
  void look_at_tolerance(const core::Member& member, Instant now);
  void count_spare_hosts(const core::Member& member, Instant now);
  void plan_restarts(const core::Member& member, Instant now);

  std::optional<unsigned> spare_;
  unsigned spare_so_far_{0};  // of the count in progress
  Instant next_count_;
  std::size_t fit_hosts_{0};  // at the last look
  std::map<HostId, core::Foreseen> first_unplaced_;
  std::map<GuestId, core::Foreseen> restarts_;
  std::optional<unsigned> tolerated_;
  unsigned failed_at_{0};  // so many deaths were too many at the last look; 0: none
  Instant next_tolerance_look_;
  HostId last_;
  std::map<HostId, std::vector<std::string>> unplaced_;
};

}  // namespace wardom::daemon
