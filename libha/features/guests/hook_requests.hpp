// Answers libvirt's hook.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "libha/control/control_server.hpp"
#include "libha/features/core_requests.hpp"

namespace wardom::daemon {

class HookRequests {
 public:
  explicit HookRequests(CoreRequests& core) : core_(core) {}

  void may_start(const boost::json::object& request, const control::Answer& answer);
  // The hook has asked whether a guest may start, since this daemon began.
  bool asked() const { return asked_; }

 private:
  CoreRequests& core_;
  bool asked_{false};
};

// Why `virsh` is refused, and the command to use instead. `reason`: the core's.
std::string hook_refusal(const Sight& sight, GuestId guest, core::HookOp op,
                         const std::string& reason);

}  // namespace wardom::daemon
