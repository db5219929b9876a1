// An operator's requests about the quorum device in every host's corosync.conf.
#pragma once

#include <boost/json/object.hpp>
#include <functional>
#include <map>
#include <utility>

#include "libha/control/control_server.hpp"
#include "libha/features/core_requests.hpp"

namespace wardom::daemon {

// See runtime::DeviceRounds.
using AskDevices = std::function<Result<void>(wire::DeviceAsk)>;

class QuorumRequests {
 public:
  QuorumRequests(CoreRequests& core, AskDevices ask) : core_(core), ask_devices_(std::move(ask)) {}

  void ask_devices(wire::DeviceStep step, const boost::json::object& request,
                   const control::Answer& answer);
  void on_device_round(const runtime::DeviceRounds::Ended& ended);

 private:
  CoreRequests& core_;
  AskDevices ask_devices_;
  std::map<Ticket, control::Answer> waiting_;
};

}  // namespace wardom::daemon
