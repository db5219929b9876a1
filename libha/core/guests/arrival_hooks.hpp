// The calls of libvirt's hook that one incoming migration makes. Each is allowed once: a person who
// starts the guest here after a failed arrival causes the same calls again.
#pragma once

#include <optional>

#include "libha/core/model/inputs.hpp"

namespace wardom::core {

// After the hook has allowed a migration, libvirt asks for `prepare` at once. A later call may be a
// person's start.
inline constexpr Duration kPrepareHookTimeout = std::chrono::seconds{5};

struct ArrivalHooks {
  std::optional<Instant> begun;  // the hook has allowed the migration
  HookOp last{HookOp::migrate};  // the latest call that it has allowed

  void on_allowed(HookOp op, Instant now) {
    if (op == HookOp::migrate) begun = now;
    last = op;
  }
  bool is_prepare_overdue(Instant now) const {
    return begun && last == HookOp::migrate && now >= *begun + kPrepareHookTimeout;
  }
  // `start` needs no timeout, however long storage and network take: libvirt gets there only
  // through a `prepare` that was allowed.
  bool expects(HookOp op, Instant now) const {
    return begun && op != HookOp::restore && op > last && !is_prepare_overdue(now);
  }
};

}  // namespace wardom::core
