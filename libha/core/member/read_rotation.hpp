// Goes through a list of hosts, a few at a time. The list may change between two calls. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

#include "libha/core/base/ids.hpp"

namespace wardom::core {

class ReadRotation {
 public:
  explicit ReadRotation(std::size_t at_a_time) : at_a_time_(at_a_time) {}

  // `hosts` is sorted. A share ends with the list, so its cells lie side by side on the volume.
  std::vector<HostId> next(const std::vector<HostId>& hosts) {
    if (hosts.size() <= at_a_time_) return hosts;
    auto from = std::ranges::upper_bound(hosts, last_);
    if (from == hosts.end()) from = hosts.begin();
    const auto count = std::min(static_cast<std::ptrdiff_t>(at_a_time_), hosts.end() - from);
    last_ = from[count - 1];
    return {from, from + count};
  }

 private:
  std::size_t at_a_time_;
  HostId last_;
};

}  // namespace wardom::core
