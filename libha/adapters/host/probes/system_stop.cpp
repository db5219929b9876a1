#include "libha/adapters/host/probes/system_stop.hpp"

#include <algorithm>

#include "libha/adapters/libvirt/states.hpp"
#include "libha/base/proc/child.hpp"

namespace wardom::daemon {
namespace {

bool could_be_a_wish(const port::GuestState& guest) {
  using port::StopCause;
  return libvirt::is_off(guest.state) &&
         (guest.cause == StopCause::guest_shutdown || guest.cause == StopCause::destroyed ||
          guest.cause == StopCause::saved);
}

}  // namespace

void SystemStop::explain(port::GuestChanged& changed) {
  auto& guest = changed.now;
  if (could_be_a_wish(guest) && under_way()) {
    guest.cause = port::StopCause::host_signal;
  } else if (guest.cause == port::StopCause::host_signal && !(under_way() && seen_)) {
    // Nobody has asked libvirt: a slip with `kill`, a killer for lack of memory, a stopped scope.
    guest.cause = port::StopCause::failed;
  }
}

void SystemStop::explain(port::HypervisorUp& up) {
  const bool asks = std::any_of(up.guests.begin(), up.guests.end(), could_be_a_wish);
  if (!asks || !under_way()) return;
  for (auto& guest : up.guests)
    if (could_be_a_wish(guest)) guest.cause = port::StopCause::host_signal;
}

// No answer is no wish: a guest that is off by mistake is missed, and one that runs by mistake can
// be shut down.
bool SystemStop::under_way() {
  if (seen_) return true;
  const auto stops = proc::system_stops(kSystemdPatience);
  seen_ = stops == true;
  return stops.value_or(true);
}

}  // namespace wardom::daemon
