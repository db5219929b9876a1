// The host's block devices at one time: how they are stacked, and what is mounted from them. Only
// sysfs, procfs and links in /dev are read, so a store that hangs holds nobody up.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "libha/core/health/sample.hpp"
#include "libha/features/health/linux/kernel_tables.hpp"
#include "libha/features/health/linux/tree.hpp"

namespace wardom::health_linux {

struct MountTable {
  Rows<Mount> mounts{};
  // As PID 1 has them. Otherwise as this process has, whose sandbox may have made them read-only.
  bool of_host{false};
  std::string file{};  // empty: there is none
};
MountTable read_mounts(const Tree& tree);
// What the host would lose with this one of `mounts`.
core::Need need_of_mount(const std::vector<Mount>& mounts, const Mount& mount);

enum class Attachment : std::uint8_t {
  local,    // a drive, or a volume of a RAID controller
  remote,   // iSCSI, Fibre Channel, NVMe over a fabric, RBD
  stacked,  // md, device mapper
  other,    // a loop device, memory, a CD
};
// Of a whole device, such as "sda", "nvme0n1" or the controller "nvme0".
Attachment attachment_of(const Tree& tree, const std::string& name);
// As smartctl calls it: "nvme0" of "nvme0n1"; any other name stays.
std::string drive_name(const Tree& tree, const std::string& name);

class BlockDevices {
 public:
  BlockDevices() = default;
  explicit BlockDevices(const Tree& tree);

  // What the host would lose with a device, or with an NVMe controller.
  core::Need need(const std::string& name) const;
  // The whole devices, at the bottom of the stack, that hold a device file or a file.
  std::set<std::string> under(const Tree& tree, const std::string& path) const;
  // Whether all that is under the mount is in this host, and is no loop device.
  bool is_local(const Tree& tree, const Mount& mount) const;
  // Whether an essential file system is mounted from a device that has no drive under it.
  bool lacks_essential_drive(const Tree& tree) const;

 private:
  struct Device {
    std::string number{};
    std::string mapper_name{};
    std::string controller{};          // of an NVMe namespace
    std::vector<std::string> above{};  // its partitions and holders
    std::set<std::string> can_lose{};  // of an md array: the members that it can do without
    bool is_mirror_leg{false};         // of LVM or Btrfs
    core::Need use{core::Need::none};  // by what is mounted from it
  };

  void add_device(const Tree& tree, const std::string& name, const std::string& directory);
  void mark_lvm_legs();
  void add_uses(const Tree& tree);
  void add_btrfs_members(const Tree& tree);
  std::string device_at(const Tree& tree, const std::string& path) const;
  std::string device_of(const Tree& tree, const Mount& mount) const;
  core::Need need_above(const std::string& name, unsigned depth) const;
  std::set<std::string> bottom(const std::string& name) const;

  std::map<std::string, Device> devices_;
  std::multimap<std::string, std::string> below_;
  std::vector<Mount> mounts_;
  bool uses_known_{false};  // a device that shows no use has none
};

}  // namespace wardom::health_linux
