#include "libha/admin/setup/host/volume.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <string_view>
#include <thread>

#include "libha/adapters/ceph/mapped_image.hpp"
#include "libha/adapters/volume/disk/device_stack.hpp"
#include "libha/adapters/volume/disk/format.hpp"
#include "libha/adapters/volume/disk/survey.hpp"
#include "libha/admin/setup/host/files.hpp"
#include "libha/admin/setup/host/volume_users.hpp"
#include "libha/admin/setup/used_slots.hpp"
#include "libha/admin/setup/volume_rules.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/features/guests/needs/path_probe.hpp"

namespace wardom::setup {
namespace {

namespace fs = std::filesystem;

constexpr auto kLocalFileSystems =
    std::to_array<std::string_view>({"btrfs", "devtmpfs", "ext2", "ext3", "ext4", "f2fs", "overlay",
                                     "ramfs", "tmpfs", "xfs", "zfs"});
// Names in /dev/disk/by-id that are the same on every host, the best first.
constexpr auto kStableNames = std::to_array<std::string_view>(
    {"wwn-", "dm-uuid-mpath-", "nvme-eui.", "nvme-uuid.", "scsi-", "virtio-"});
constexpr std::chrono::seconds kVolumeAppearsWithin{10};

std::string line_in(const fs::path& file) {
  const auto text = proc::read_file(file).value_or("");
  return std::string(input::trim(text.substr(0, text.find('\n'))));
}

void describe_device(dev_t number, VolumeView& view) {
  const fs::path sysfs =
      "/sys/dev/block/" + std::to_string(major(number)) + ":" + std::to_string(minor(number));
  const auto partition = line_in(sysfs / "partition");
  const auto whole = partition.empty() ? sysfs : sysfs / "..";
  for (const auto& [kind, file] : {std::pair{"serial", "serial"}, std::pair{"dm", "dm/uuid"},
                                   std::pair{"wwid", "device/wwid"}, std::pair{"wwid", "wwid"}})
    if (const auto id = line_in(whole / file); !id.empty()) {
      view.identity_kind = kind;
      view.identity = id;
      if (!partition.empty()) view.identity.append(" partition ").append(partition);
    }
  std::error_code error;
  if (!fs::is_empty(sysfs / "holders", error) && !error)
    view.foreign_data = "a part of another device, such as a multipath or LVM one";
}

Result<void> describe_content(const std::string& path, VolumeView& view) {
  if (const auto image = ceph::mapped_image(path))
    if (auto why = ceph::why_unsafe(*image); !why.message.empty()) return why;
  auto opened = disk::open_direct(path, disk::Access::read_only);
  if (!opened) return opened.error();
  view.bytes = opened.value()->size();
  if (!view.foreign_data.empty() || view.bytes == 0) return success();
  // inspect() would watch the slots of a Wardom volume for many seconds.
  if (const auto volume = disk::VolumeFile::over(std::move(opened).value(), path, {})) {
    const auto& geometry = volume.value().geometry();
    view.uuid = to_uuid(geometry.volume_uuid);
    view.cluster = geometry.cluster;
    view.max_host_id = geometry.hosts;
    view.t_f_ms = geometry.t_f_ms;
    view.l_late_ms = geometry.l_late_ms;
    view.is_held = volume.value().state().use == VolumeUse::held;
    if (volume.value().state().use == VolumeUse::moved) view.moved_to = volume.value().state().path;
    view.slots =
        read_used_slots(volume.value(), [](const UsedSlot& slot) { return slot.has_left; });
    view.used_slots = static_cast<std::uint32_t>(view.slots.size());
    return success();
  }
  const auto contents = disk::inspect(path);
  if (!contents) return contents.error();
  view.foreign_data = contents.value().what;
  return success();
}

// All that a format would write over; inspect() looks at a volume's ends only.
Result<void> check_zeros(const std::string& path, wire::Offset size) {
  constexpr wire::Offset kStep = 1024 * 1024;
  const auto opened = disk::open_direct(path, disk::Access::read_only);
  if (!opened) return opened.error();
  auto& io = *opened.value();
  const auto end = std::min(size, io.size() / wire::kBlockBytes * wire::kBlockBytes);
  disk::Buffer buffer(kStep);
  for (wire::Offset at = 0; at < end; at += kStep) {
    const auto bytes = buffer.bytes().first(std::min(kStep, end - at));
    if (auto read = io.read(at, bytes); !read) return read;
    if (std::ranges::any_of(bytes, [](std::uint8_t byte) { return byte != 0; }))
      return failure(path + " holds data in its MiB " + std::to_string(at / kStep + 1) +
                     "; setup formats only what is empty, so give another path");
  }
  return success();
}

}  // namespace

std::vector<UsedSlot> read_used_slots(const disk::VolumeFile& volume,
                                      const std::function<bool(const UsedSlot&)>& needs_guests) {
  const auto machine = parse_bits(line_in("/etc/machine-id")).value_or(Bits128{});
  const auto hosts = disk::survey_hosts(volume);
  auto slots = used_slots_in(hosts, machine);
  const auto needs_ballots = [&](const UsedSlot& slot) {
    return slot.may_be_running() && has_retirement(hosts, HostId{slot.id});
  };
  if (std::ranges::none_of(slots, needs_guests) && std::ranges::none_of(slots, needs_ballots))
    return slots;
  return used_slots_in(disk::survey(volume), machine);
}

std::string store_of(const std::string& path) {
  struct stat file{};
  if (::stat(path.c_str(), &file) != 0) return {};
  if (S_ISBLK(file.st_mode)) return "device " + std::to_string(file.st_rdev);
  return "file " + std::to_string(file.st_ino) + " on " + std::to_string(file.st_dev);
}

Result<VolumeView> view_volume(const std::string& path) {
  // On NFS, opening the folder also drops a cached "no such file".
  const auto folder = fs::path(path).parent_path();
  if (proc::Descriptor(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)).get() < 0)
    return failure(folder.string() + ": " + std::strerror(errno));
  if (const auto why = disk::why_may_split(path); !why.empty())
    return failure(path + " " + why + "; give " + disk::kStorageWithOneCopy);
  VolumeView view;
  struct stat file{};
  view.exists = ::stat(path.c_str(), &file) == 0;
  if (!view.exists && (errno != ENOENT || path.starts_with("/dev/")))
    return failure(std::string(std::strerror(errno)) + "; attach it there, or give another path");
  view.is_device = S_ISBLK(file.st_mode);
  view.store = store_of(path);
  if (view.exists && !view.is_device && !S_ISREG(file.st_mode))
    return failure(
        std::string(S_ISDIR(file.st_mode) ? "it is a directory" : "it is a special file") +
        "; give a block device or a regular file");
  if (view.is_device) {
    describe_device(file.st_rdev, view);
  } else {
    const needs::Site site;
    const auto type = needs::PathProbe(site).look(path).mount.type;
    if (std::ranges::contains(kLocalFileSystems, type)) view.local_file_system = type;
  }
  if (view.exists && view.local_file_system.empty())
    if (auto described = describe_content(path, view); !described) return described.error();
  if (view.foreign_data.empty() && view.used_slots == 0) view.user = user_of_volume(path);
  return view;
}

Result<Disks> empty_disks() {
  std::error_code error;
  std::vector<fs::path> links(fs::directory_iterator("/dev/disk/by-id", error), {});
  std::ranges::sort(links);
  std::vector<fs::path> devices;
  Disks disks;
  for (const auto prefix : kStableNames)
    for (const auto& link : links) {
      const auto device = fs::canonical(link, error);
      if (error || !link.filename().string().starts_with(prefix) ||
          std::ranges::contains(devices, device))
        continue;
      devices.push_back(device);
      const auto view = view_volume(link);
      if (view && view.value().bytes > 0 && view.value().foreign_data.empty() &&
          view.value().user.empty() && view.value().used_slots == 0)
        disks[link] = view.value().bytes;
    }
  return disks;
}

Result<void> check_room_is_zeros(const VolumeOrder& order) {
  return check_zeros(order.path, wire::Layout(geometry_of(order)).size());
}

Result<void> format_empty_volume(const VolumeOrder& order) {
  if (auto same = check_config_is(order.config_seen); !same) return same;
  auto geometry = geometry_of(order);
  geometry.formatted = WallTime{whole_ms(std::chrono::system_clock::now().time_since_epoch())};
  if (auto valid = wire::check_geometry(geometry); !valid) return valid;
  const auto size = wire::Layout(geometry).size();
  const auto view = view_volume(order.path);
  if (!view) return view.error();
  if (!view.value().uuid.empty() || !view.value().foreign_data.empty())
    return failure(order.path + " is no longer empty; does another setup run?");
  if (!view.value().user.empty())
    return failure(order.path + " is in use by " + view.value().user + " by now");
  if (view.value().bytes > 0)
    if (auto empty = check_zeros(order.path, size); !empty) return empty;
  if (auto room = disk::check_room(order.path, size); !room) return room;
  return disk::format_volume(order.path, geometry);
}

Result<void> await_volume(const VolumeOrder& order) {
  const auto until = std::chrono::steady_clock::now() + kVolumeAppearsWithin;
  while (true) {
    const auto view = view_volume(order.path);
    if (view && view.value().uuid == order.uuid) return success();
    if (std::chrono::steady_clock::now() >= until)
      return failure(order.path + ": " +
                     (view ? "is not the storage that was formatted; give a volume that all share"
                           : view.error().message));
    std::this_thread::sleep_for(std::chrono::milliseconds{250});
  }
}

}  // namespace wardom::setup
