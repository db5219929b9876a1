// What `guest protect` does to the record of a guest's local disks (core/model/local_disks.hpp),
// which outlives the guest's protection. Pure.
#pragma once

#include <string>

#include "libha/core/base/ids.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

// A request for protection says by a record without images that an operator declares the copies on
// that host current.
inline LocalDisks declared_on(HostId host) { return {host, {}, {}}; }
inline bool declares_disks(const GuestEntry& request, HostId self) {
  return request.local_disks == declared_on(self);
}

// Why `self` may not protect the guest, given its record on the volume; empty: its disks allow it.
std::string why_not_protected_here(const GuestEntry& request, const GuestEntry& record,
                                   HostId self);
// For a claim with the recorded disks and its generation: the record begins anew, and names `self`.
void take_declared_disks(GuestEntry& claim, HostId self);
bool has_declared_disks(const GuestEntry& claim);
// For an entry that was just checked for protection on the host of its disks.
void forget_shared_images(GuestEntry& own);

}  // namespace wardom::core
