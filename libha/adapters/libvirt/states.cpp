#include "libha/adapters/libvirt/states.hpp"

#include <libvirt/libvirt.h>

namespace wardom::libvirt {

using port::RunState;
using port::StopCause;

namespace {

StopCause shut_off_cause(int reason) {
  switch (reason) {
    case VIR_DOMAIN_SHUTOFF_DESTROYED: return StopCause::destroyed;
    case VIR_DOMAIN_SHUTOFF_CRASHED: return StopCause::crashed;
    case VIR_DOMAIN_SHUTOFF_MIGRATED: return StopCause::migrated;
    case VIR_DOMAIN_SHUTOFF_SAVED: return StopCause::saved;
    case VIR_DOMAIN_SHUTOFF_FAILED:
    case VIR_DOMAIN_SHUTOFF_DAEMON: return StopCause::failed;
    case VIR_DOMAIN_SHUTOFF_UNKNOWN:
    case VIR_DOMAIN_SHUTOFF_SHUTDOWN:
    case VIR_DOMAIN_SHUTOFF_FROM_SNAPSHOT: return StopCause::unknown;
  }
  return StopCause::unknown;
}

// VIR_DOMAIN_PAUSED_API_ERROR, which libvirt 9.0 lacks: it could not resume the guest.
constexpr int kPausedByApiError = 14;

StateAndCause paused(int reason) {
  switch (reason) {
    case VIR_DOMAIN_PAUSED_USER: return {.state = RunState::paused, .paused_by_user = true};
    case VIR_DOMAIN_PAUSED_MIGRATION:
    case kPausedByApiError: return {RunState::paused, StopCause::none, false, true};
    case VIR_DOMAIN_PAUSED_POSTCOPY:
    case VIR_DOMAIN_PAUSED_POSTCOPY_FAILED: return {RunState::paused, StopCause::none, true};
    case VIR_DOMAIN_PAUSED_IOERROR: return {RunState::paused_io_error, StopCause::none};
    // Its own watchdog has fired, or its system has panicked: it does not go on by itself.
    case VIR_DOMAIN_PAUSED_WATCHDOG:
    case VIR_DOMAIN_PAUSED_CRASHED: return {RunState::crashed, StopCause::crashed};
  }
  return {RunState::paused, StopCause::none};
}

}  // namespace

StateAndCause from_state(int state, int reason) {
  switch (state) {
    case VIR_DOMAIN_RUNNING:
      return {RunState::running, StopCause::none,
              reason == VIR_DOMAIN_RUNNING_POSTCOPY ||
                  reason == VIR_DOMAIN_RUNNING_POSTCOPY_FAILED};
    case VIR_DOMAIN_BLOCKED: return {RunState::running, StopCause::none};
    case VIR_DOMAIN_PAUSED: return paused(reason);
    case VIR_DOMAIN_PMSUSPENDED: return {.state = RunState::paused, .asleep = true};
    case VIR_DOMAIN_SHUTDOWN: return {RunState::in_shutdown, StopCause::none};
    case VIR_DOMAIN_SHUTOFF: return {RunState::shut_off, shut_off_cause(reason)};
    case VIR_DOMAIN_CRASHED: return {RunState::crashed, StopCause::crashed};
    case VIR_DOMAIN_NOSTATE: return {};
  }
  return {};
}

bool is_active(RunState state) {
  switch (state) {
    case RunState::running:
    case RunState::paused:
    case RunState::paused_io_error:
    case RunState::in_shutdown:
    case RunState::crashed: return true;  // crashed with on_crash=preserve: QEMU is still there
    case RunState::absent:
    case RunState::shut_off:
    case RunState::unknown: return false;
  }
  return false;
}

StopCause LifecycleTable::stopped(const GuestId& guest, int detail) {
  const auto asked = shutdown_detail_.find(guest);
  const int by = asked == shutdown_detail_.end() ? VIR_DOMAIN_EVENT_SHUTDOWN_FINISHED
                                                 : asked->second;
  shutdown_detail_.erase(guest);
  switch (detail) {
    case VIR_DOMAIN_EVENT_STOPPED_SHUTDOWN:
      if (by == VIR_DOMAIN_EVENT_SHUTDOWN_GUEST) return StopCause::guest_shutdown;
      if (by == VIR_DOMAIN_EVENT_SHUTDOWN_HOST) return StopCause::host_signal;
      return StopCause::unknown;
    case VIR_DOMAIN_EVENT_STOPPED_DESTROYED: return StopCause::destroyed;
    case VIR_DOMAIN_EVENT_STOPPED_CRASHED: return StopCause::crashed;
    case VIR_DOMAIN_EVENT_STOPPED_MIGRATED: return StopCause::migrated;
    case VIR_DOMAIN_EVENT_STOPPED_SAVED: return StopCause::saved;
    case VIR_DOMAIN_EVENT_STOPPED_FAILED: return StopCause::failed;
    case VIR_DOMAIN_EVENT_STOPPED_FROM_SNAPSHOT: return StopCause::unknown;
  }
  return StopCause::unknown;
}

std::optional<StateAndCause> LifecycleTable::on_event(const GuestId& guest, int event,
                                                      int detail) {
  // libvirt handles QEMU's panic and the stop that follows it on two threads.
  if (event == VIR_DOMAIN_EVENT_SUSPENDED && detail != VIR_DOMAIN_EVENT_SUSPENDED_FROM_SNAPSHOT &&
      panicked_.contains(guest))
    return std::nullopt;
  const auto meaning = meaning_of(guest, event, detail);
  if (event == VIR_DOMAIN_EVENT_CRASHED && detail == VIR_DOMAIN_EVENT_CRASHED_PANICKED)
    panicked_.insert(guest);
  else if (meaning)
    panicked_.erase(guest);
  return meaning;
}

std::optional<StateAndCause> LifecycleTable::meaning_of(const GuestId& guest, int event,
                                                        int detail) {
  switch (event) {
    case VIR_DOMAIN_EVENT_STARTED:
      shutdown_detail_.erase(guest);
      // An incoming migration: QEMU is there, but the guest runs elsewhere until RESUMED.
      if (detail == VIR_DOMAIN_EVENT_STARTED_MIGRATED) return StateAndCause{RunState::paused, {}};
      return StateAndCause{RunState::running, StopCause::none};
    case VIR_DOMAIN_EVENT_RESUMED:
      return StateAndCause{RunState::running, StopCause::none,
                           detail == VIR_DOMAIN_EVENT_RESUMED_POSTCOPY ||
                               detail == VIR_DOMAIN_EVENT_RESUMED_POSTCOPY_FAILED};
    case VIR_DOMAIN_EVENT_SUSPENDED:
      if (detail == VIR_DOMAIN_EVENT_SUSPENDED_POSTCOPY ||
          detail == VIR_DOMAIN_EVENT_SUSPENDED_POSTCOPY_FAILED)
        return paused(VIR_DOMAIN_PAUSED_POSTCOPY);
      if (detail == VIR_DOMAIN_EVENT_SUSPENDED_PAUSED) return paused(VIR_DOMAIN_PAUSED_USER);
      if (detail == VIR_DOMAIN_EVENT_SUSPENDED_MIGRATED) return paused(VIR_DOMAIN_PAUSED_MIGRATION);
      if (detail == VIR_DOMAIN_EVENT_SUSPENDED_API_ERROR) return paused(kPausedByApiError);
      return paused(detail == VIR_DOMAIN_EVENT_SUSPENDED_IOERROR    ? VIR_DOMAIN_PAUSED_IOERROR
                    : detail == VIR_DOMAIN_EVENT_SUSPENDED_WATCHDOG ? VIR_DOMAIN_PAUSED_WATCHDOG
                                                                    : VIR_DOMAIN_PAUSED_UNKNOWN);
    case VIR_DOMAIN_EVENT_PMSUSPENDED: return from_state(VIR_DOMAIN_PMSUSPENDED, 0);
    case VIR_DOMAIN_EVENT_SHUTDOWN:
      shutdown_detail_[guest] = detail;
      return StateAndCause{RunState::in_shutdown, StopCause::none};
    case VIR_DOMAIN_EVENT_STOPPED:
      return StateAndCause{RunState::shut_off, stopped(guest, detail)};
    case VIR_DOMAIN_EVENT_CRASHED:
      // With a crash kernel loaded the guest is still at work and will reboot by itself.
      if (detail == VIR_DOMAIN_EVENT_CRASHED_CRASHLOADED)
        return StateAndCause{RunState::running, StopCause::none};
      return StateAndCause{RunState::crashed, StopCause::crashed};
    case VIR_DOMAIN_EVENT_DEFINED:
    case VIR_DOMAIN_EVENT_UNDEFINED: return std::nullopt;
  }
  return std::nullopt;
}

}  // namespace wardom::libvirt
