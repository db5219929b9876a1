// Which guests have only just come to their hosts, by a start or a migration: a host's measured
// load does not show them yet. One thread, pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/board.hpp"

namespace wardom::core {

inline constexpr Duration kArrivalTime = std::chrono::minutes{1};

class Arrivals {
 public:
  // A guest that runs when it is first seen has not arrived.
  void observe(const Board& board, Instant now);
  bool is_recent(GuestId guest, Instant now) const;

 private:
  struct Stay {
    HostId host;  // kNoHost: it does not run
    Generation generation;
    Instant recent_until{};
  };

  std::map<GuestId, Stay> stays_;
  std::uint64_t seen_revision_{0};
};

}  // namespace wardom::core
