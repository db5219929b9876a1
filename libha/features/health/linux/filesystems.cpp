// File systems on the host's own drives that have turned read-only or are filling up. No other is
// touched, as a call on a network mount may never return.
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libha/features/health/linux/block_devices.hpp"
#include "libha/features/health/linux/fields.hpp"
#include "libha/features/health/linux/kernel_source.hpp"

namespace wardom::health_linux {
namespace {

bool is_on_drives(const Mount& mount) {
  constexpr std::array<std::string_view, 10> kTypes{"ext2", "ext3", "ext4", "xfs",  "btrfs",
                                                    "zfs",  "f2fs", "jfs",  "vfat", "bcachefs"};
  return std::ranges::contains(kTypes, mount.type);
}

// The way to it leads through no file system that may hang, and none is mounted over it.
bool is_safe_to_touch(const std::vector<Mount>& mounts, const Mount& mount) {
  return std::ranges::all_of(mounts, [&mount](const Mount& other) {
    if (other.point == mount.point) return other.type == "rootfs" || is_on_drives(other);
    return !is_below(mount.point, other.point) || is_on_drives(other) ||
           starts_with_any(other.type, {"rootfs", "tmpfs", "overlay", "squashfs", "erofs"});
  });
}

// As df(1) counts: what is reserved for root is not free.
void add_usage(const std::string& point, core::Part& part) {
  struct statvfs usage{};
  struct stat top{};
  // An XFS that has shut down still answers statvfs(), and is listed as writable.
  if (::stat(point.c_str(), &top) != 0 || ::statvfs(point.c_str(), &usage) != 0) {
    if (errno != EIO) return;
    part.condition = core::Condition::failed;
    part.says = "it answers with I/O errors";
    return;
  }
  const auto percent = [](auto all, auto free, auto available) {
    const auto used = static_cast<double>(all - std::min(all, free));
    return used > 0 ? 100 * used / (used + static_cast<double>(available)) : 0.0;
  };
  part.measures.push_back(
      {core::metric::kUsed, std::max(percent(usage.f_blocks, usage.f_bfree, usage.f_bavail),
                                     percent(usage.f_files, usage.f_ffree, usage.f_favail))});
}

class Filesystems final : public KernelSource {
 public:
  explicit Filesystems(const Tree& files) : KernelSource("filesystem", files) {}

 private:
  void discover() override {
    devices_ = BlockDevices(tree());
    local_.clear();
  }

  bool is_local(const Mount& mount) {
    const auto [known, fresh] = local_.try_emplace(mount.device_number + mount.source);
    if (fresh) known->second = devices_.is_local(tree(), mount);
    return known->second;
  }

  // Each file system once, at its shortest mount point.
  std::map<std::string, const Mount*> choose(const std::vector<Mount>& mounts) {
    std::map<std::string, const Mount*> chosen;
    for (const auto& mount : mounts) {
      if (!is_on_drives(mount) || !is_local(mount)) continue;
      auto& best = chosen[mount.device_number];
      if (best == nullptr || mount.point.size() < best->point.size()) best = &mount;
    }
    return chosen;
  }

  void fill(core::Sample& sample) override {
    const auto table = read_mounts(tree());
    const auto& mounts = table.mounts.rows;
    for (const auto& line : table.mounts.bad_lines)
      reject(sample, table.file + " has the malformed line \"" + line + "\"");
    std::set<std::string> writable;
    std::set<std::string> names;
    for (const auto& [number, mount] : choose(mounts)) {
      // After an error the file system is read-only and its mount is not; `mount -o ro` sets both.
      const auto key = number + mount->point;
      const bool meant = mount->read_only && mount->mounted_read_only &&
                         (table.of_host || !writable_.contains(key));
      if (meant) continue;
      writable.insert(key);
      core::Part part{.component = core::Component::filesystem,
                      .name = clean(mount->point),
                      .model = mount->type,
                      .condition = core::Condition::ok,
                      .need = need_of_mount(mounts, *mount)};
      if (!names.insert(part.name).second) part.name = clean(number + " " + mount->point);
      if (mount->read_only) {
        part.condition = core::Condition::failed;
        part.says = "it has turned read-only";
      }
      if (tree().live() && is_safe_to_touch(mounts, *mount))
        add_usage(tree().path("." + mount->point), part);
      sample.parts.push_back(std::move(part));
    }
    writable_ = std::move(writable);
    absent_if_empty(sample, "no file system on a drive of this host is mounted for writing");
  }

  BlockDevices devices_;
  std::map<std::string, bool> local_;
  std::set<std::string> writable_;  // those that are meant to be
};

}  // namespace

Source filesystem_source(const Tree& tree) { return std::make_unique<Filesystems>(tree); }

}  // namespace wardom::health_linux
