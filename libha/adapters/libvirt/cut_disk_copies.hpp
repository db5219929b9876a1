// Shuts down the connections of a migration's disk copies, before the migration is aborted.
//
// To end a copy, QEMU waits for its writes in flight, and then for a flush, with its monitor
// blocked. For a target that is dead or cut off, that lasts until TCP gives up, and nothing can be
// sent to QEMU meanwhile.
#pragma once

#include "libha/adapters/libvirt/handles.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::libvirt {

// Blocks. Does nothing for a migration that copies no disk.
void cut_disk_copies(virDomainPtr guest, const core::MigrationSpec& spec);

}  // namespace wardom::libvirt
