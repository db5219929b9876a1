// What operators, Pacemaker's agents and the libvirt hook ask of this host: the handlers, by the
// state that they own. They decide nothing: each hands a checked request to the core, and passes
// its answer back.
#pragma once

#include <functional>
#include <utility>

#include "libha/features/core_requests.hpp"
#include "libha/features/guests/guest_requests.hpp"
#include "libha/features/guests/hook_requests.hpp"
#include "libha/features/hosts/host_requests.hpp"
#include "libha/features/hosts/key_requests.hpp"
#include "libha/features/pacemaker/pacemaker_requests.hpp"
#include "libha/features/guests/protection_requests.hpp"
#include "libha/features/hosts/quorum_requests.hpp"

namespace wardom::daemon {

struct Requests {
  // submit: gives an input to the loop.
  Requests(const SightSource& sight, port::Hypervisor& hypervisor, Inspections& inspections,
           ConflictCheck conflict, std::function<void(core::Input)> submit, KeyWishes key,
           AskDevices ask_devices)
      : to_core(sight, std::move(submit)),
        protection(to_core, hypervisor, inspections, std::move(conflict)),
        pacemaker(to_core, hypervisor, inspections),
        keys(sight, std::move(key)),
        quorum(to_core, std::move(ask_devices)) {}
  Requests(const Requests&) = delete;  // the parts refer to `to_core`

  // The loop's answers to what was submitted or asked.
  void on_reply(const core::Reply& reply) { to_core.on_reply(reply); }
  void on_described(const port::ActDone& done) {
    protection.on_described(done);
    pacemaker.on_described(done);
  }
  void on_device_round(const runtime::DeviceRounds::Ended& ended) { quorum.on_device_round(ended); }
  bool hook_has_asked() const { return hook.asked(); }

  CoreRequests to_core;
  HostRequests hosts{to_core};
  GuestRequests guests{to_core};
  HookRequests hook{to_core};
  ProtectionRequests protection;
  PacemakerRequests pacemaker;
  KeyRequests keys;
  QuorumRequests quorum;
};

}  // namespace wardom::daemon
