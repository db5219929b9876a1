#include "libha/adapters/cluster/corosync/device_registrar.hpp"

#include <corosync/cfg.h>

#include <algorithm>

namespace wardom {
namespace {

bool has_device(votequorum_handle_t votes) {
  votequorum_info own{};
  return votequorum_getinfo(votes, VOTEQUORUM_QDEVICE_NODEID, &own) == CS_OK &&
         (own.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) != 0;
}

// It has a link to this node, and is not in its ring.
bool is_joining(votequorum_handle_t votes, corosync_cfg_handle_t cfg, HostId node) {
  votequorum_info info{};
  if (votequorum_getinfo(votes, node.value, &info) == CS_OK &&
      info.node_state == VOTEQUORUM_NODESTATE_MEMBER)
    return false;
  corosync_cfg_node_status_v1 status{};
  return corosync_cfg_node_status_get(cfg, node.value, CFG_NODE_STATUS_V1, &status) == CS_OK &&
         status.reachable != 0;
}

// CS_OK only outside a sync. The request changes nothing, since nothing is tracked, but it is one
// that corosync refuses during a sync. cmap would answer a connection that is younger than the
// sync.
cs_error_t check_synchronised(corosync_cfg_handle_t cfg) { return corosync_cfg_trackstop(cfg); }

}  // namespace

cs_error_t DeviceRegistrar::try_register(votequorum_handle_t votes, const char* name,
                                         const std::vector<HostId>& nodes) {
  // Taking a registration over sends nothing, and a sync may be waiting for its vote.
  if (has_device(votes)) return votequorum_qdevice_register(votes, name);

  corosync_cfg_handle_t cfg = 0;
  auto error = corosync_cfg_initialize(&cfg, nullptr);
  if (error != CS_OK) return error;
  const auto now = std::chrono::steady_clock::now();
  if (std::ranges::none_of(nodes, [&](HostId node) { return is_joining(votes, cfg, node); }))
    joining_since_.reset();
  else if (!joining_since_)
    joining_since_ = now;
  const bool waits = joining_since_ && now - *joining_since_ < kJoinTimeout;

  // Nothing is to come between the check and the registration.
  error = waits ? CS_ERR_TRY_AGAIN : check_synchronised(cfg);
  if (error == CS_OK) error = votequorum_qdevice_register(votes, name);
  corosync_cfg_finalize(cfg);
  if (error == CS_OK) joining_since_.reset();
  return error;
}

}  // namespace wardom
