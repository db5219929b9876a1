// Port: the NFS servers at which a dead host may hold locks.
//
// A call returns at once. Each order gets exactly one answer, from a thread of the adapter. Nothing
// of an order is sent after its answer, or later than core::kLockReleaseTimeout after the call.
#pragma once

#include "libha/core/model/nfs_locks.hpp"

namespace wardom::port {

class NfsServers {
 public:
  virtual void release(const core::ReleaseLocks& order) = 0;

 protected:
  ~NfsServers() = default;
};

}  // namespace wardom::port
