// Which libvirt and QEMU a host has.
#pragma once

#include <string>

#include "libha/adapters/libvirt/handles.hpp"
#include "libha/core/migration/versions.hpp"

namespace wardom::libvirt {

// Both block. What libvirt does not tell is 0.
core::HypervisorVersions versions_of(virConnectPtr conn);
core::HypervisorVersions versions_at(const std::string& uri);

}  // namespace wardom::libvirt
