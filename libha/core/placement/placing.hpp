// The settings of placement, and the result of a trial placement.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "libha/core/placement/placement.hpp"
#include "libha/core/placement/waves.hpp"

namespace wardom::core {

// What wardom.toml says about where guests go, and when.
struct Placing {
  PlacementPolicy policy;
  WaveSettings waves{};
  std::map<HostId, std::vector<std::string>> labels{};
};

// A guest whose host would be dead, and its place then.
struct Foreseen {
  Seeker seeker;
  HostId from;
  Place place;
};

}  // namespace wardom::core
