#include "libha/features/health/linux/block_devices.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>
#include <utility>

#include "libha/features/health/linux/fields.hpp"

namespace wardom::health_linux {
namespace {

using core::Need;

constexpr unsigned kMaxStackDepth = 12;

Need greater(Need a, Need b) {
  constexpr std::array kOrder{Need::none, Need::redundant, Need::unknown, Need::essential};
  return std::ranges::find(kOrder, a) < std::ranges::find(kOrder, b) ? b : a;
}

Need mirrored(Need need) { return need == Need::none ? need : Need::redundant; }

// The members without which an md array would still work.
std::set<std::string> spare_members(const Tree& tree, const std::string& md) {
  const auto level = tree.line(md + "level");
  const auto members = to_count(tree.line(md + "raid_disks")).value_or(2);
  const auto missing = to_count(tree.line(md + "degraded")).value_or(0);
  std::uint64_t tolerated = 0;
  if (level == "raid1" && members > 0) tolerated = members - 1;
  if (level == "raid4" || level == "raid5" || level == "raid10") tolerated = 1;
  if (level == "raid6") tolerated = 2;
  std::set<std::string> spare;
  for (const auto& member : tree.names(md + "../slaves")) {
    const auto state = tree.line(std::string(md).append("dev-").append(member).append("/state"));
    if (missing < tolerated || contains(state, "faulty") || contains(state, "spare"))
      spare.insert(member);
  }
  return spare;
}

}  // namespace

MountTable read_mounts(const Tree& tree) {
  if (const auto text = tree.text("proc/1/mountinfo"); text && !text->empty())
    return {parse_mountinfo(*text), true, tree.path("proc/1/mountinfo")};
  if (const auto text = tree.text("proc/self/mountinfo"))
    return {parse_mountinfo(*text), false, tree.path("proc/self/mountinfo")};
  return {};
}

Need need_of_mount(const std::vector<Mount>& mounts, const Mount& mount) {
  for (const auto* path : {"/", "/etc", "/usr", "/var", "/var/lib/wardom", "/var/lib/libvirt",
                           "/var/lib/libvirt/images"}) {
    const auto* holder = mount_of(mounts, path);
    if (holder != nullptr && holder->device_number == mount.device_number) return Need::essential;
  }
  // Not before the next boot.
  return is_below(mount.point, "/boot") || mount.point == "/efi" ? Need::none : Need::unknown;
}

Attachment attachment_of(const Tree& tree, const std::string& name) {
  if (starts_with_any(name, {"loop", "ram", "zram", "sr", "fd", "nbd", "zd"}))
    return Attachment::other;
  if (starts_with_any(name, {"dm-", "md", "bcache"})) return Attachment::stacked;
  if (starts_with_any(name, {"rbd", "drbd", "etherd"})) return Attachment::remote;
  if (name.starts_with("nvme")) {
    const auto transport = tree.line("sys/class/nvme/" + drive_name(tree, name) + "/transport");
    return transport.empty() || transport == "pcie" ? Attachment::local : Attachment::remote;
  }
  const auto place = tree.link("sys/block/" + name);
  const bool remote = contains(place, "/session") || contains(place, "/rport-");
  return remote ? Attachment::remote : Attachment::local;
}

std::string drive_name(const Tree& tree, const std::string& name) {
  if (!name.starts_with("nvme") || is_numbered(name, "nvme")) return name;
  // With native multipath, "nvme1n1" belongs to subsystem 1, and its path "nvme1c0n1" to nvme0.
  const auto paths = tree.names("sys/block/" + name + "/multipath");
  const auto& path = paths.empty() ? name : paths.front();
  return "nvme" + std::string(after(path, contains(path, "c") ? "c" : "nvme", "n"));
}

BlockDevices::BlockDevices(const Tree& tree) : mounts_(read_mounts(tree).mounts.rows) {
  for (const auto& name : tree.names("sys/block")) {
    const auto directory = "sys/block/" + name + "/";
    add_device(tree, name, directory);
    if (name.starts_with("dm-")) continue;  // its partitions are devices of their own
    for (const auto& entry : tree.names(directory)) {
      if (!entry.starts_with(name)) continue;
      add_device(tree, entry, directory + entry + "/");
      devices_[name].above.push_back(entry);
    }
    if (name.starts_with("nvme")) devices_[name].controller = drive_name(tree, name);
  }
  for (const auto& [name, device] : devices_)
    for (const auto& upper : device.above) below_.emplace(upper, name);
  mark_lvm_legs();
  add_uses(tree);
  add_btrfs_members(tree);
  // ZFS holds its drives without a sign in sysfs.
  uses_known_ = !mounts_.empty() && !std::ranges::contains(mounts_, "zfs", &Mount::type);
}

void BlockDevices::add_device(const Tree& tree, const std::string& name,
                              const std::string& directory) {
  auto& device = devices_[name];
  device.number = tree.line(directory + "dev");
  device.above = tree.names(directory + "holders");
  if (name.starts_with("md")) device.can_lose = spare_members(tree, directory + "md/");
  if (name.starts_with("dm-")) device.mapper_name = tree.line(directory + "dm/name");
  // It may be a guest's disk, which nothing here shows.
  if (starts_with_any(name, {"dm-", "md"}) && device.above.empty()) device.use = Need::unknown;
}

void BlockDevices::mark_lvm_legs() {
  std::set<std::string> mapped;
  for (const auto& [name, device] : devices_) mapped.insert(device.mapper_name);
  for (auto& [name, device] : devices_) {
    const auto& own = device.mapper_name;
    const auto at = std::min(own.find("_rimage_"), own.find("_rmeta_"));
    // raid0 has such legs too, but no metadata beside them.
    const bool raid = at != std::string::npos && mapped.contains(own.substr(0, at) + "_rmeta_1");
    device.is_mirror_leg = raid || contains(own, "_mimage_");
  }
}

void BlockDevices::add_uses(const Tree& tree) {
  const auto use = [this](const std::string& name, Need need) {
    const auto found = devices_.find(name);
    if (found != devices_.end()) found->second.use = greater(found->second.use, need);
  };
  for (const auto& mount : mounts_)
    if (const auto name = device_of(tree, mount); !name.empty())
      use(name, need_of_mount(mounts_, mount));
  for (const auto& path : parse_swaps(tree.text("proc/swaps").value_or("")))
    use(device_at(tree, path), Need::essential);
}

// A mount names only one device of such a file system.
void BlockDevices::add_btrfs_members(const Tree& tree) {
  for (const auto& uuid : tree.names("sys/fs/btrfs")) {
    const auto directory = "sys/fs/btrfs/" + uuid;
    auto members = tree.names(directory + "/devices");
    std::erase_if(members, [this](const auto& name) { return !devices_.contains(name); });
    const bool copies = std::ranges::any_of(
        tree.names(directory + "/allocation/data"),
        [](const auto& profile) { return profile.starts_with("raid") && profile != "raid0"; });
    Need use = Need::none;
    for (const auto& member : members) use = greater(use, devices_[member].use);
    for (const auto& member : members) {
      devices_[member].use = use;
      if (copies && members.size() > 1) devices_[member].is_mirror_leg = true;
    }
  }
}

std::string BlockDevices::device_at(const Tree& tree, const std::string& path) const {
  if (!path.starts_with("/dev/")) {
    const auto* mount = mount_of(mounts_, path);
    return mount != nullptr ? device_of(tree, *mount) : "";
  }
  const auto target = tree.link(path.substr(1));
  std::string last = std::filesystem::path(target.empty() ? path : target).filename();
  if (devices_.contains(last)) return last;
  for (const auto& [name, device] : devices_)
    if (!last.empty() && device.mapper_name == last) return name;
  return "";
}

std::string BlockDevices::device_of(const Tree& tree, const Mount& mount) const {
  if (!mount.device_number.starts_with("0:"))
    for (const auto& [name, device] : devices_)
      if (device.number == mount.device_number) return name;
  return mount.source.starts_with("/dev/") ? device_at(tree, mount.source) : "";
}

Need BlockDevices::need_above(const std::string& name, unsigned depth) const {
  const auto found = devices_.find(name);
  if (found == devices_.end() || depth > kMaxStackDepth) return Need::unknown;
  const auto& device = found->second;
  Need all = device.use;
  for (const auto& upper : device.above) {
    const auto array = devices_.find(upper);
    const bool spare = array != devices_.end() && array->second.can_lose.contains(name);
    const auto one = need_above(upper, depth + 1);
    all = greater(all, spare ? mirrored(one) : one);
  }
  return device.is_mirror_leg ? mirrored(all) : all;
}

Need BlockDevices::need(const std::string& name) const {
  bool known = false;
  Need all = Need::none;
  for (const auto& [own, device] : devices_) {
    if (own != name && device.controller != name) continue;
    known = true;
    all = greater(all, need_above(own, 0));
  }
  return !known || (all == Need::none && !uses_known_) ? Need::unknown : all;
}

std::set<std::string> BlockDevices::bottom(const std::string& name) const {
  std::set<std::string> found;
  std::set<std::string> seen;
  std::vector<std::string> ahead{name};
  while (!ahead.empty()) {
    const auto one = std::move(ahead.back());
    ahead.pop_back();
    if (one.empty() || !seen.insert(one).second) continue;
    const auto [first, last] = below_.equal_range(one);
    if (first == last) found.insert(one);
    for (auto lower = first; lower != last; ++lower) ahead.push_back(lower->second);
  }
  return found;
}

std::set<std::string> BlockDevices::under(const Tree& tree, const std::string& path) const {
  return bottom(device_at(tree, path));
}

bool BlockDevices::lacks_essential_drive(const Tree& tree) const {
  return std::ranges::any_of(mounts_, [&](const Mount& mount) {
    return mount.source.starts_with("/dev/") && need_of_mount(mounts_, mount) == Need::essential &&
           std::ranges::all_of(bottom(device_of(tree, mount)), [&tree](const auto& device) {
             return attachment_of(tree, device) == Attachment::stacked;
           });
  });
}

bool BlockDevices::is_local(const Tree& tree, const Mount& mount) const {
  const auto name = device_of(tree, mount);
  if (name.starts_with("drbd") || starts_with_any(mount.source, {"/dev/loop", "/dev/nbd"}))
    return false;
  return std::ranges::all_of(bottom(name), [&tree](const auto& device) {
    const auto attachment = attachment_of(tree, device);
    return attachment == Attachment::local || attachment == Attachment::stacked;
  });
}

}  // namespace wardom::health_linux
