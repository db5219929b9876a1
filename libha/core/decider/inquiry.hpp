// The state of the search for proof about one silent host.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/inputs.hpp"

namespace wardom::core {

// After so long a silence without proof, slot and BMC are polled at their usual rate again.
inline constexpr Duration kUrgentInquiry = std::chrono::seconds{60};

struct Inquiry {
  RecoveryId recovery;
  bool seen_alive{false};  // by this daemon, before the silence
  Instant since;
  WallTime first_sign;

  // Power readings.
  std::optional<Ticket> asked;
  Instant asked_at;
  Instant next_ask;
  std::optional<Power> reported_power;
  int reported_offs{0};

  // Power-off orders.
  std::optional<Ticket> off_asked;
  Instant off_asked_at;
  Instant next_off;
  int off_tries{0};
  bool fence_requested{false};  // at any time
  std::string held;             // why no power-off is ordered; for people

  // The same for outlets.
  struct OutletTries {
    Instant first;
    Instant last;
    int count{0};
  };
  std::map<std::size_t, OutletTries> outlet_tries;  // by set
  Instant outlets_from;                             // none is switched before
  std::string outlets_held;
  bool outlets_barred{false};  // in this tick; a power-off that is under way is withdrawn

  std::string storage_held;  // why its storage is not fenced; for people
};

}  // namespace wardom::core
