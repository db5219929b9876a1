// What libvirt's log of a guest says of the end of its QEMU. libvirt itself forgets the reason
// when libvirtd restarts.
#pragma once

#include <string>
#include <string_view>

namespace wardom::libvirt {

inline constexpr const char* kGuestLogDir = "/var/log/libvirt/qemu";

// `tail`: the last lines of the log. Pure.
bool log_ends_with_migration(std::string_view tail);
// False also where the log cannot be read.
bool was_ended_by_migration(const std::string& guest_name);

}  // namespace wardom::libvirt
