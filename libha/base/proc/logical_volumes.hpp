// LVM's logical volumes by their paths, also those that are not active on this host. Nothing here
// runs LVM or waits for storage.
#pragma once

#include <optional>
#include <string>
#include <utility>

namespace wardom::proc {

inline constexpr const char* kLvmProgram = "/sbin/lvm";
// With hints, LVM overlooks a disk that another host has added to a group.
inline constexpr const char* kLvmWithoutHints = "--config=devices/hints=\"none\"";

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

// The `lv_attr` of lvs(8).
class VolumeAttributes {
 public:
  explicit VolumeAttributes(std::string letters) : letters_(std::move(letters)) {}
  // Linear or striped, and without snapshots. Every other kind keeps state in its host's kernel,
  // and must not be active on two hosts.
  [[nodiscard]] bool is_plain() const { return at(0) == '-' && at(6) == '-'; }
  [[nodiscard]] bool is_being_moved() const { return at(2) >= 'A' && at(2) <= 'Z'; }  // by pvmove
  // Also in the state X, unknown, as after another host has resized it.
  [[nodiscard]] bool is_active() const { return at(4) != '-'; }
  [[nodiscard]] bool lacks_a_disk() const { return at(8) == 'p'; }

 private:
  [[nodiscard]] char at(std::size_t place) const {
    return place < letters_.size() ? letters_[place] : '?';
  }
  std::string letters_;
};

}  // namespace wardom::proc
