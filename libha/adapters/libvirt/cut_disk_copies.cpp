#include "libha/adapters/libvirt/cut_disk_copies.hpp"

#include <libvirt/libvirt-qemu.h>

#include <algorithm>
#include <cctype>
#include <string>

namespace wardom::libvirt {
namespace {

// To libvirt and QEMU this is a lost connection. libvirt has no call for it, and marks the guest as
// tainted by `custom-monitor`. The node is libvirt's for the copy alone, never a disk of the guest.
// Refused, without harm, for a copy that has ended and by a QEMU before 6.0.
void yank_copy_of(virDomainPtr guest, const std::string& disk) {
  if (!std::ranges::all_of(disk, [](unsigned char c) { return std::isalnum(c) != 0; })) return;
  const auto node = R"({"type":"block-node","node-name":"migration-)" + disk + R"(-storage"})";
  const auto command = R"({"execute":"yank","arguments":{"instances":[)" + node + "]}}";
  char* answer = nullptr;
  virDomainQemuMonitorCommand(guest, command.c_str(), &answer, 0);
  const CText freed(answer);
}

}  // namespace

void cut_disk_copies(virDomainPtr guest, const core::MigrationSpec& spec) {
  for (const auto& image : spec.copy_images) yank_copy_of(guest, image.target);
}

}  // namespace wardom::libvirt
