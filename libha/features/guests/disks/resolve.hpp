// Finds the other names of disks on this host: symbolic links, device and inode numbers, the paths
// of pool volumes, the addresses of servers, and the backing images that qcow2 headers name.
// Never calls libvirt. Any thread.
#pragma once

#include <chrono>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "libha/features/guests/disks/guest_disks.hpp"

namespace wardom::guestdisks {

struct Lookup {
  // Where libvirt keeps the XML of active and of defined pools.
  std::vector<std::string> pool_dirs{"/run/libvirt/storage", "/etc/libvirt/storage"};
};

// Adds keys to the guests' disks, and backing images behind them. Returns after `timeout` at the
// latest, with the guests of which a disk was not found or did not answer. A thread that hangs on a
// dead mount is left behind, and later calls pass that directory over until it has ended.
std::set<GuestId> resolve(std::span<GuestDisks> guests, std::chrono::milliseconds timeout,
                          const Lookup& lookup = {});

}  // namespace wardom::guestdisks
