// A restarted libvirtd that fails to reconnect to a QEMU ends it, and sends no event. This tells
// such an end from one whose event, which alone has the cause, is still on its way.
#pragma once

#include <chrono>
#include <map>

#include "libha/adapters/libvirt/limits.hpp"
#include "libha/adapters/libvirt/states.hpp"
#include "libha/base/proc/process.hpp"

namespace wardom::libvirt {

// Its last event left it active, and its QEMU is gone.
inline bool lacks_process(const port::GuestState& known) {
  return is_active(known.state) && proc::is_exiting(known.process);
}

class UnreportedEnds {
 public:
  // libvirt has called the guest off. true: it did so long ago too, and no event has come since.
  bool on_off(const GuestId& guest) {
    const auto now = std::chrono::steady_clock::now();
    return now - off_since_.try_emplace(guest, now).first->second >= kEndEventTimeout;
  }
  void on_event(const GuestId& guest) { off_since_.erase(guest); }

 private:
  std::map<GuestId, std::chrono::steady_clock::time_point> off_since_;
};

}  // namespace wardom::libvirt
