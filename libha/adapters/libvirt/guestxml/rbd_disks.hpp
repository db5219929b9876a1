// The disks of a guest that QEMU opens on Ceph, and what else the guest writes. Pure; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libha/core/base/result.hpp"

namespace pugi {
class xml_node;
}

namespace wardom::guestxml {

struct RbdSource {
  std::string image;                  // POOL[/NAMESPACE]/IMAGE
  std::vector<std::string> monitors;  // HOST or HOST:PORT, sorted
  std::string config_file;
  std::string user;
  std::string secret;  // libvirt's, by UUID or usage; empty: none is given

  // Equal for sources that certainly lead to one cluster.
  [[nodiscard]] std::string route() const;
};
// Of a <source protocol='rbd'>.
RbdSource rbd_source(const pugi::xml_node& source);

struct RbdDisk : RbdSource {
  std::string target;  // such as "vda"
  bool written{false};
  bool shareable{false};
};

struct RbdDisks {
  std::vector<RbdDisk> disks;
  // The first thing that the guest writes and that is no raw RBD image, as a sentence.
  std::string writes_elsewhere;
};
Result<RbdDisks> rbd_disks(std::string_view xml);

}  // namespace wardom::guestxml
