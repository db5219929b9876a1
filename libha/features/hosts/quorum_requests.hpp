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

  void read(const Call<api::ReadDevices>& call) {
    begin(wire::DeviceStep::look, {}, call.line, call.answer);
  }
  void try_change(const Call<api::TryDevices>& call) {
    begin(wire::DeviceStep::trial, call.request, call.line, call.answer);
  }
  void write(const Call<api::WriteDevices>& call) {
    begin(wire::DeviceStep::write, call.request, call.line, call.answer);
  }
  void on_device_round(const runtime::DeviceRounds::Ended& ended);

 private:
  void begin(wire::DeviceStep step, const api::DeviceRequest& request,
             const boost::json::object& line, const control::Answer& answer);

  CoreRequests& core_;
  AskDevices ask_devices_;
  std::map<Ticket, control::Answer> waiting_;
};

}  // namespace wardom::daemon
