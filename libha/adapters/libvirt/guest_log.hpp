// What libvirt's log of a guest says of the end of its QEMU. libvirt itself forgets the reason
// when libvirtd restarts.
#pragma once

#include <string>
#include <string_view>

#include "libha/core/base/ids.hpp"

namespace wardom::libvirt {

inline constexpr const char* kGuestLogDir = "/var/log/libvirt/qemu";

// `tail`: the last lines of the log. Pure.
bool log_ends_with_migration(std::string_view tail);
// False also where the log cannot be read.
bool was_ended_by_migration(const std::string& guest_name);

// The line with which its last migration began; empty: there is none. Pure.
std::string last_migration_in(std::string_view tail);
// The migration that is under way is Wardom's. libvirt does not say later where it went.
void note_own_migration(const std::string& marker_dir, const GuestId& guest,
                        const std::string& guest_name);
// What has become of it. This also tells of a transient guest, which libvirt forgets.
struct OwnMigration {
  bool was_the_last{false};
  bool sent_the_guest{false};
};
OwnMigration read_own_migration(const std::string& marker_dir, const GuestId& guest);

}  // namespace wardom::libvirt
