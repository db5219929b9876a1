// The steps of a recovery's timeline.
#pragma once

#include <cstdint>
#include <string_view>

#include "libha/core/base/enum_name.hpp"

namespace wardom::core {

enum class Step : std::uint8_t {
  none,  // not a step

  // From silence to a verdict.
  last_sign,     // the last sign of life of a silent host
  suspect,       // the decider begins to investigate a host
  fence,         // it does so because fencing was requested
  power,         // a BMC reported the host's power state
  power_off,     // a power-off was ordered, or the BMC answered that order
  held,          // a power-off is held back
  confirm_dead,  // an operator confirmed that the host is off
  verdict,       // the host is proven dead

  // A live host gives up a guest.
  failed,   // the guest has crashed or hangs
  parting,  // the host begins to stop guests
  stays,    // the stop was called off
  yielded,  // the guest is stopped and released

  // Placement.
  waits,      // the guest waits for guests that start before it
  unplaced,   // no host can take it
  given,      // the guardian domain takes it over
  assigned,   // the decider chose a host
  withdrawn,  // the decider took the assignment back

  // The start.
  claimed,   // the chosen host has written its claim
  starting,  // libvirt was asked to start the guest
  locked,    // another process holds the lock on one of its disks
  timeout,   // the start took too long and is being cancelled
  stuck,     // it cannot be cancelled yet
  aborted,   // the start was cancelled without libvirt
  refused,   // the host could not start the guest
  running,   // the guest runs
  finished,  // the recovery is complete

  // Pacemaker started or stopped ocf:wardom:HostGuard on a host.
  guard_started,
  guard_stopped,

  planned,  // the boot that the next verdict names has ended as planned
  hung,     // the guest that fails next has stopped answering

  storage_fence,   // the storage is asked to bar a silent host
  storage_fenced,  // it does: guests that write only there may start elsewhere
  unfenced,        // it does no more

  locks_released,  // an NFS server has dropped the dead host's locks
  locks_kept,      // it has not
};

// "last-sign": the spelling in logs, ring messages, the archive and JSON. Empty for `none`.
const char* to_text(Step step);

// Guests may start elsewhere after a step of this spelling.
inline bool names_proof(std::string_view step) {
  return step == to_text(Step::verdict) || step == to_text(Step::storage_fenced);
}

using StepName = EnumName<Step, to_text>;

}  // namespace wardom::core
