// Which guests would find no place, were their host dead: known before the day it matters.
#pragma once

#include <map>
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

 private:
  HostId last_;
  std::map<HostId, std::vector<std::string>> unplaced_;
};

}  // namespace wardom::daemon
