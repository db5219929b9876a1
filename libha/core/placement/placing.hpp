// The settings of placement, and the result of a trial placement.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "libha/core/placement/placement.hpp"
#include "libha/core/placement/waves.hpp"

namespace wardom::core {

inline constexpr Duration kColdStartWaitMax = std::chrono::minutes{30};

struct ColdStartSettings {
  Duration wait{std::chrono::minutes{1}};  // for more hosts; 0: not at all
  bool awaits_all{false};                  // also hosts that show no sign of coming up
};

// What wardom.toml says about where guests go, and when.
struct Placing {
  PlacementPolicy policy;
  WaveSettings waves{};
  std::map<HostId, std::vector<std::string>> labels{};
  ColdStartSettings cold_start{};
  bool outdated_record_waits{false};  // for a person, after a Verdict::unrecorded
};

// A guest whose host would be dead, and its place then.
struct Foreseen {
  Seeker seeker;
  HostId from;
  Place place;
};

}  // namespace wardom::core
