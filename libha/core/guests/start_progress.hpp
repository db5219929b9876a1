// Whether a start or an arrival has come so far that the guest may have run on this host. If it is
// called off then, it waits for the guest's stores as a stop does. Otherwise it must not, since a
// store that stalls here is a common cause of a hung start (decision 0035).
#pragma once

#include <algorithm>

#include "libha/core/guests/local_guests.hpp"
#include "libha/core/guests/post_copy_arrival.hpp"

namespace wardom::core {

class StartProgress {
 public:
  // libvirt is told to start the guest, or to resume what has arrived.
  void on_ordered() { is_ordered_ = true; }
  // libvirt says that the start has failed, or an abort has found no trace of a QEMU.
  void on_failed() { is_ordered_ = false; }
  // Of a cold start. libvirt asks for `prepare`, then for `start`, and then spawns the QEMU.
  void on_hook(HookOp op) { furthest_hook_ = std::max(furthest_hook_, op); }
  // Such a guest stays paused once all of it has arrived, and libvirt calls that a user's pause.
  void expect_pre_copy() { is_pre_copy_ = true; }
  // A QEMU that starts up, or receives a guest, is paused too, but for another reason.
  void on_guest(const GuestSeen* seen) {
    const bool was_paused = runs(seen) && seen->paused_by_user && !is_pre_copy_;
    if (PostCopyArrival::has_switched(seen) || was_paused) assume_run();
  }
  void assume_run() { has_run_ = true; }

  // Without any call of the hook nothing is known, since the hook may be missing.
  [[nodiscard]] bool may_have_run() const {
    return has_run_ || (is_ordered_ && furthest_hook_ != HookOp::prepare);
  }

 private:
  bool is_pre_copy_{false};
  bool is_ordered_{false};
  HookOp furthest_hook_{};
  bool has_run_{false};
};

}  // namespace wardom::core
