// The parts of a host table that are about NFS locks, from format level 4 on.
#pragma once

#include "libha/core/model/records.hpp"
#include "libha/wire/bytes.hpp"

namespace wardom::wire {

bool nfs_locks_fit(const HostTable& table);
void write_nfs_locks(Writer& out, const HostTable& table);
void read_nfs_locks(Reader& in, HostTable& table);

}  // namespace wardom::wire
