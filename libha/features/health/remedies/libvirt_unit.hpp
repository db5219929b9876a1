// The systemd unit of the daemon that runs QEMU, by `systemctl`. Each call blocks for a bounded
// time.
#pragma once

#include <string>

#include "libha/core/base/result.hpp"

namespace wardom::health {

struct LibvirtUnit {
  std::string daemon{"libvirtd"};  // or "virtqemud"
  int main_pid{0};                 // 0: there is none
  // Completes "is not restarted while"; empty: guests outlive the end of its main process.
  std::string barred{};
};

// virtqemud's if that runs, else libvirtd's.
LibvirtUnit find_libvirt_unit(const std::string& systemctl);

// Sends SIGKILL to the main process alone, and has the unit started again.
Result<void> restart_libvirt_unit(const std::string& systemctl, const LibvirtUnit& unit);

}  // namespace wardom::health
