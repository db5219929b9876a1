// What the libvirt adapter has found about guests, as far as this host is their owner.
#pragma once

#include <vector>

#include "libha/adapters/libvirt/hypervisor.hpp"
#include "libha/core/member/member.hpp"

namespace wardom::daemon {

void add_guest_findings(const libvirt::LibvirtHypervisor& hypervisor, const core::Member& member,
                        HostId self, std::vector<core::Problem>& problems);

// Puts back the marks that an older XML or a snapshot has taken away. Call it every second.
void restore_marks(libvirt::LibvirtHypervisor& hypervisor, const core::Member& member, HostId self);

}  // namespace wardom::daemon
