// Why a slot publishes no lease although its host has a watchdog.
//
// Slot::w_fingerprint has no meaning while Slot::w_ms is 0, so it carries the reason then. The
// first release ignores it and sees a host without a lease, which is always safe.
#pragma once

#include <cstdint>

#include "libha/core/model/records.hpp"

namespace wardom {

enum class NoLease : std::uint8_t {
  unspecified = 0,
  // The host holds nothing. If its window ends, its incarnation is released (decision 0039).
  idle = 1,
  // The host has seen a planned hold (decision 0038), and its window may still run.
  hold_pending = 2,
  // Its window rests: the storage may vanish, and its keeper may be stopped.
  hold_acknowledged = 3,
};

inline void publish_no_lease(Slot& slot, NoLease reason) {
  slot.w_ms = 0;
  slot.w_fingerprint = static_cast<std::uint64_t>(reason);
}

inline bool says(const Slot& slot, NoLease reason) {
  return slot.w_ms == 0 && slot.w_fingerprint == static_cast<std::uint64_t>(reason);
}

inline bool in_planned_hold(const Slot& slot) {
  return says(slot, NoLease::hold_pending) || says(slot, NoLease::hold_acknowledged);
}

}  // namespace wardom
