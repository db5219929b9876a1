// Registers the quorum device at a moment when that cannot abort corosync.
//
// A registration makes the node send the device's nodeinfo before its own, and a corosync that has
// had none from that node fails an assertion. A node sends its own late in each ring's sync, so no
// registration may reach corosync during a sync (docs/internals/decisions/0067).
#pragma once

#include <corosync/votequorum.h>

#include <chrono>
#include <optional>
#include <vector>

#include "libha/core/base/ids.hpp"

namespace wardom {

// How long a node that has a link, and is not in the ring, is expected to join it.
inline constexpr std::chrono::milliseconds kJoinTimeout{3000};

class DeviceRegistrar {
 public:
  // As votequorum_qdevice_register(3), but CS_ERR_TRY_AGAIN during a sync, and while one of `nodes`
  // is expected to join. A sync that begins during the call can hold it until its end.
  cs_error_t try_register(votequorum_handle_t votes, const char* name,
                          const std::vector<HostId>& nodes);

 private:
  std::optional<std::chrono::steady_clock::time_point> joining_since_;
};

}  // namespace wardom
