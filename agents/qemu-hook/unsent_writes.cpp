#include "unsent_writes.hpp"

#include <chrono>
#include <set>

#include "libha/adapters/libvirt/guestxml/disk_sources.hpp"
#include "libha/base/proc/child.hpp"

namespace wardom::hook {
namespace {

constexpr std::chrono::seconds kAbortTimeout{10};

// As ss(8) takes it. Empty: QEMU has no connection of its own, or its port is not known.
std::string port_filter(const guestxml::DiskSource& disk) {
  // The ports of Ceph's OSDs; the definition names only monitors.
  if (disk.protocol == "rbd") return "( dport >= :6800 and dport <= :7568 )";
  if (disk.protocol != "nbd" && disk.protocol != "iscsi") return {};
  if (disk.port != 0) return "dport = :" + std::to_string(disk.port);
  return disk.protocol == "nbd" ? "dport = :10809" : "dport = :3260";
}

}  // namespace

void drop_unsent_writes(const std::string& xml) {
  const auto disks = guestxml::disk_sources(xml);
  if (!disks) return;
  std::set<std::string> filters;
  for (const auto& disk : disks.value())
    if (disk.writable) filters.insert(port_filter(disk));
  filters.erase("");
  for (const auto& filter : filters)
    proc::run_child({"ss", "--kill", "--tcp", "--numeric", "state", "fin-wait-1", "state",
                     "closing", "state", "last-ack", filter},
                    kAbortTimeout);
}

}  // namespace wardom::hook
