// What every host has last told of its guests' demands. Kept in memory only. One thread, pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/balance.hpp"

namespace wardom::core {

// Figures are stale after so many of their host's intervals.
inline constexpr int kFreshIntervals = 3;

class DemandBook {
 public:
  struct HostFigures {
    Instant heard{};
    Instant stale_at{};
    BalanceMode mode{BalanceMode::advise};
    std::uint32_t other_cpu{0};
    std::uint32_t memory_pressure{0};
  };

  void on_demand(const HostDemand& told, Instant now);

  // nullptr: the host has told nothing lately.
  const HostFigures* fresh(HostId host, Instant now) const;
  // Of any age. nullptr: it has never told anything.
  const HostFigures* last_known(HostId host) const;
  // As `host` has told it lately, with `here_for` as of now.
  std::optional<GuestDemand> fresh(GuestId guest, HostId host, Instant now) const;
  // From whichever host had it last, dead or alive. Forgotten after a day.
  std::optional<Demand> last_known(GuestId guest) const;

 private:
  struct GuestFigures {
    HostId host;
    Instant heard{};
    Demand demand{};
    Duration here_for{};
  };

  std::map<HostId, HostFigures> hosts_;
  std::map<GuestId, GuestFigures> guests_;
  Instant prune_at_;
};

}  // namespace wardom::core
