// Has an NFSv4.1 server drop a client's locks, by telling it that the client has rebooted (RFC
// 8881, section 18.35.4). Calls block until `deadline` at most, which is of boot_time(); any
// thread.
#pragma once

#include "libha/core/base/result.hpp"
#include "libha/core/model/nfs_locks.hpp"

namespace wardom::nfs {

// Only for a host that is proved dead. It does nothing while a machine answers at that host's
// address: that may be its next boot, with guests that do not wait for Wardom.
core::LocksReleased release_locks(const core::ReleaseLocks& order, Duration deadline);

// Whether the server, asked from this host, has that client. It changes nothing. An error also
// says that it has one which this host could not release.
Result<bool> server_has_client(const NfsClient& client, Duration deadline);

// Makes up a client at the server of that one, releases it, and sees that its session is gone.
Result<void> try_release(const NfsClient& client, Duration deadline);

}  // namespace wardom::nfs
