// The rules of GuestEntry::local_disks: which host has a guest's current images, once a migration
// has begun to copy them (docs/internals/decisions/0051). Pure.
//
//   the source offers the guest    the record names the source, before any copy exists
//   the destination claims it      it creates the images, and only then lets the source send
//   the source yields it, done     the same write names the destination
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/level.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

// The only host that may start the guest: by the record, or before a first copy by need::kBound.
// kNoHost: any, since the guest uses no such image.
HostId disk_host(const GuestEntry& entry);
// Why `host` may not start the guest; empty: its disks allow it.
std::string disks_elsewhere(const GuestEntry& entry, HostId host);

// Why the guest's disks forbid that migration; empty: they do not. `level`: the domain's.
std::string disks_forbid(const GuestEntry& own, const MigrationSpec& spec, Level level);
// For an entry that has just got its hand_over. `images`: those to copy, if any.
void offer_disks(GuestEntry& own, const std::vector<DiskImage>& images, HostId self);
// Of an entry with a hand_over, on either host.
inline bool copies_disks(const GuestEntry& entry) { return entry.local_disks.host != kNoHost; }
// For the source's yield: the destination has the current images.
void hand_disks_over(GuestEntry& own, HostId to);

// What has become of the images that a host created for its claim of some generation.
enum class CopyFate : std::uint8_t {
  open,       // not known yet
  kept,       // they are or were the guest's, or may be: only a person removes them
  abandoned,  // they never were the guest's, and never will be
};
// `record`: the guest's on the volume. `own`: the entry in the table of `self`. nullptr: none.
CopyFate copy_fate(const GuestEntry* record, const GuestEntry* own, HostId self,
                   Generation claimed_by);

}  // namespace wardom::core
