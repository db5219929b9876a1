// The host's load, from /proc: what it has to give, for placement.
#pragma once

#include <cstdint>
#include <deque>

#include "libha/core/model/records.hpp"

namespace wardom::daemon {

// The busy share of the last while: a moment's peak is no reason to send a guest elsewhere.
class BusyShare {
 public:
  static constexpr std::size_t kKept = 15;  // counts
  // What the kernel has counted since the boot. Permille since the oldest count that is kept; 0 for
  // the first one.
  std::uint32_t add(std::uint64_t busy, std::uint64_t total);

 private:
  struct Count {
    std::uint64_t busy;
    std::uint64_t total;
  };
  std::deque<Count> counts_;
};

class LoadSampler {
 public:
  // To be called each second. Cheap: two reads of /proc.
  Load sample();

 private:
  BusyShare cpu_;
};

}  // namespace wardom::daemon
