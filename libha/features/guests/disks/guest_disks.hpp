// Which disks a guest uses, and whether it would write another guest's. Pure; any thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/base/ids.hpp"

namespace wardom::guestdisks {

enum class Access : std::uint8_t {
  reads,  // <transient/>, or a backing image
  writes,
  shares,  // writes, and is declared <shareable/>
  views,   // read-only or a CD-ROM: nothing is built on it
};

struct Disk {
  std::string source;  // an absolute path as written, "volume:POOL/NAME", or a network disk's key
  Access access{Access::reads};
  bool qcow2{false};  // its header may name a backing image
  // Every name by which it is known (disk_keys.hpp).
  std::vector<std::string> keys;
  friend bool operator==(const Disk&, const Disk&) = default;
};

struct GuestDisks {
  GuestId guest;
  std::string name;
  std::vector<Disk> disks;
  friend bool operator==(const GuestDisks&, const GuestDisks&) = default;
};

// The fsid of the Ceph cluster behind each guestxml::RbdSource::route() that is known.
using Clusters = std::map<std::string, std::string>;

// From a <domain>, or from libvirt's <domstatus> of a running one. nullopt: it is neither.
std::optional<GuestDisks> disks_of(std::string_view xml);

// The fsid of an RBD image. Empty: not known.
std::string cluster_of(const Disk& disk, const Clusters& clusters);
// By their keys they are one, or one is a part of the other. `b` may be a disk of another
// host: if only its source is a kernel name, what this host's sysfs says of that does not count.
bool overlap(const Disk& a, const Disk& b);
bool is_written(const Disk& disk);
bool writes_any(const GuestDisks& guest);

// The first disk that `writer` writes and that one of `owners` uses without declaring it shareable,
// as "SOURCE, a disk of protected guest NAME". An owner with the writer's UUID is passed over.
// A disk that this owner writes stays its own when another attaches it read-only.
// RBD images of one name are one, unless they are known to be in different clusters.
std::optional<std::string> conflict(const GuestDisks& writer, std::span<const GuestDisks> owners,
                                    const Clusters& clusters = {});

}  // namespace wardom::guestdisks
