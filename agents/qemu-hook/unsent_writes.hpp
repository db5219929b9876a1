// A TCP connection outlives its process for as long as it has data to send. So the last write of a
// QEMU that was cut off from its storage can arrive minutes later, under the guest's successor.
#pragma once

#include <string>

namespace wardom::hook {

// For a guest whose QEMU has ended: aborts this host's closed connections to the ports of its
// network disks. No guest has been told that a write in them is done. A failure goes to syslog.
void drop_unsent_writes(const char* guest, const std::string& xml);

}  // namespace wardom::hook
