// Remembers when the guests of this host stopped. A recovery begins later: after the pause between
// restarts, a core dump, or attempts to resume. The loop's thread.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "libha/port/hypervisor.hpp"
#include "libha/runtime/loop.hpp"

namespace wardom::history {

class GuestStops {
 public:
  // previous_run: when the previous wardomd last watched them.
  GuestStops(runtime::Loop& loop, std::optional<WallTime> previous_run)
      : loop_(loop), blind_since_(previous_run) {}

  // libvirt's reports do not arrive from `since` on, or do so again.
  void on_blind(WallTime since) { blind_since_ = blind_since_.value_or(since); }
  void on_sight(WallTime now);
  // The report arrived `now`, and may have waited since `earliest`.
  void on_state(const port::GuestState& state, WallTime earliest, WallTime now);

  // Adds the guest's stop to that recovery, unless it runs or that is done.
  void explain(GuestId guest, const RecoveryId& recovery);
  void forget(GuestId guest) { stops_.erase(guest); }

 private:
  struct Stop {
    WallTime at;
    bool exact{true};
    std::string text;
    bool io_error{false};
    std::optional<WallTime> resumed{};
    RecoveryId explained{};
  };

  runtime::Loop& loop_;
  std::optional<WallTime> blind_since_;
  // Reports that arrive until `late_until_` may be as old as `late_since_`.
  WallTime late_since_;
  WallTime late_until_;
  std::map<GuestId, Stop> stops_;
};

}  // namespace wardom::history
