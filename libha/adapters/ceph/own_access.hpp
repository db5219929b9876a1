// Whether this host can take part in storage fencing by Ceph, and under which addresses. Any
// thread; blocks for the timeout at most.
#pragma once

#include <chrono>
#include <string>

#include "libha/adapters/ceph/messages.hpp"
#include "libha/config/config.hpp"
#include "libha/core/model/storage_fence.hpp"

namespace wardom::ceph {

struct OwnAccess {
  StoreAccess access{};  // without stores where Ceph did not answer
  Fault fault{Fault::none};
};

struct AccessQuestion {
  Config::Ceph ceph;
  HostConfig self;
  std::string volume_path;
  Bits128 volume_uuid{};  // zero: any state volume will do
  bool rights{true};      // are to be checked
};
OwnAccess examine_access(const AccessQuestion& question, std::chrono::milliseconds timeout);

}  // namespace wardom::ceph
