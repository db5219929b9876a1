// Ends a guest's start without libvirt (docs/internals/decisions/0035). Any thread.
//
// The process that libvirt forks for a guest creates and locks PID_DIR/NAME.pid before it becomes
// QEMU, keeps that lock for life, and exits if it cannot get it (libvirt 6.2 and later: virExec,
// virPidFileAcquirePath). A directory in the file's place therefore stops every start of that name,
// however far libvirtd has come with it.
#pragma once

#include <string>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::proc {

inline constexpr const char* kLibvirtPidDir = "/run/libvirt/qemu";

// Blocks the pid file and kills the guest's QEMU. Success: no thread of it is left, and none will
// be spawned until unblock_start(). Error: what is left; call again. A running guest of the same
// name and another UUID is not touched. Takes some seconds at most, unless /proc hangs (left_of).
// The value is false if there was neither a pid file nor a process to kill.
Result<bool> abort_start(const GuestId& guest, const std::string& name, const std::string& pid_dir);

// For the hook, when it allows a new start. Does nothing where there is no block.
void unblock_start(const std::string& name, const std::string& pid_dir);

}  // namespace wardom::proc
