// Which guests would find no place, were their host dead: known before the day it matters.
#pragma once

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

 private:
  void look_at_tolerance(const core::Member& member, Instant now);

  std::optional<unsigned> tolerated_;
  unsigned failed_at_{0};  // so many deaths were too many at the last look; 0: none
  Instant next_tolerance_look_;
  HostId last_;
  std::map<HostId, std::vector<std::string>> unplaced_;
};

}  // namespace wardom::daemon
