#include "unsent_writes.hpp"

#include <syslog.h>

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

proc::Ran run_ss(const char* option, const std::string& filter) {
  return proc::run_child({"ss", option, "--tcp", "--numeric", "state", "fin-wait-1", "state",
                          "closing", "state", "last-ack", filter},
                         kAbortTimeout);
}

bool is_drained(const std::string& filter) {
  const auto listed = run_ss("--no-header", filter);
  return listed.code == 0 && listed.said.empty();
}

}  // namespace

void drop_unsent_writes(const char* guest, const std::string& xml) {
  const auto disks = guestxml::disk_sources(xml);
  if (!disks) return;
  std::set<std::string> filters;
  for (const auto& disk : disks.value())
    if (disk.writable) filters.insert(port_filter(disk));
  filters.erase("");
  for (const auto& filter : filters) {
    if (is_drained(filter)) continue;
    // It succeeds even where the kernel cannot abort connections.
    run_ss("--kill", filter);
    if (!is_drained(filter))
      syslog(LOG_DAEMON | LOG_ERR,
             "%s has ended, but its last write may still reach the storage: `ss --kill` failed "
             "for %s. Check its disks if it has started elsewhere. Install iproute2, and use a "
             "kernel with CONFIG_INET_DIAG_DESTROY",
             guest, filter.c_str());
  }
}

}  // namespace wardom::hook
