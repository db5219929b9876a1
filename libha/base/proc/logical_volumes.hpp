// LVM's logical volumes by their paths, also those that are not active on this host. Nothing here
// runs LVM or waits for storage.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace wardom::proc {

inline constexpr const char* kLvmProgram = "/sbin/lvm";

struct LogicalVolume {
  std::string group;
  std::string name;
  [[nodiscard]] std::string full_name() const { return group + "/" + name; }
  friend bool operator==(const LogicalVolume&, const LogicalVolume&) = default;
};

// LVM has seen all disks of that group come online in this boot, or one of its volumes is active.
// `root` stands before /run and /dev.
bool has_volume_group(const std::string& group, const std::string& root = "");

// Of /dev/GROUP/NAME or /dev/mapper/GROUP-NAME, if this host has that group. The volume itself need
// not exist.
std::optional<LogicalVolume> logical_volume_at(const std::string& path,
                                               const std::string& root = "");

// By the `lv_attr` of lvs(8). Only a linear or striped volume without snapshots may be active on
// two hosts: every other kind keeps state in the kernel of its host.
bool is_shareable_volume(std::string_view attributes);
bool is_active_volume(std::string_view attributes);

}  // namespace wardom::proc
