#include "disk_check.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <utility>
#include <vector>

#include "disk_lookup.hpp"
#include "libha/base/proc/mounts.hpp"
#include "libha/base/proc/process.hpp"
#include "libha/features/guests/disks/disk_keys.hpp"
#include "libha/features/guests/disks/disk_list.hpp"
#include "libha/features/guests/disks/left_images.hpp"
#include "libha/features/guests/disks/resolve.hpp"
#include "libha/features/guests/disks/shared_images.hpp"

namespace wardom::hook {
namespace {

using guestdisks::GuestDisks;

std::optional<std::vector<GuestDisks>> read_disk_list(const std::string& path) {
  const std::ifstream file(path);
  if (!file) {
    if (errno == ENOENT || errno == ENOTDIR) return std::vector<GuestDisks>{};
    return std::nullopt;
  }
  std::ostringstream text;
  text << file.rdbuf();
  return guestdisks::decode_disk_list(text.str());
}

// Each guest with only its disks below /dev, and such that no image's header is read.
std::vector<GuestDisks> devices_of(std::vector<GuestDisks> guests) {
  for (auto& guest : guests) {
    std::erase_if(guest.disks, [](const auto& disk) { return !guestdisks::is_device(disk); });
    for (auto& disk : guest.disks) disk.qcow2 = false;
  }
  return guests;
}

// A protected guest was compared in depth when it was protected, and its recovery is not to wait
// for the storage of all others: only its own disks are looked at, and the others' device nodes.
std::optional<std::string> resolved_conflict(const GuestDisks& guest, std::vector<GuestDisks> all,
                                             const guestdisks::Clusters& clusters,
                                             std::chrono::milliseconds timeout) {
  const bool is_protected =
      std::ranges::any_of(all, [&](const GuestDisks& one) { return one.guest == guest.guest; });
  auto first = is_protected ? devices_of(all) : std::exchange(all, {});
  first.insert(first.begin(), guest);
  guestdisks::resolve(first, timeout);
  all.insert(all.end(), first.begin() + 1, first.end());
  return guestdisks::conflict(first.front(), all, clusters);
}

// Empty where the child hangs. If it dies, it is better to hang here than to let a start pass.
std::string surely_looked_up(const std::function<std::string()>& find,
                             std::chrono::milliseconds timeout) {
  const auto found = look_up_in_child(find, timeout);
  if (found.hangs) return {};
  return found.text ? *found.text : find();
}

guestdisks::Clusters read_clusters(const std::string& list_path) {
  return guestdisks::decode_clusters(
      proc::read_file(list_path + guestdisks::kClusterListSuffix).value_or(""));
}

// The first image that the guest uses of those that a migration has left behind; empty: none.
std::string stale_image(const GuestDisks& guest, const std::filesystem::path& notes,
                        std::chrono::milliseconds timeout) {
  if (std::error_code failed; !std::filesystem::exists(notes, failed)) return {};
  const auto find = [&]() -> std::string {
    std::vector both{guest, GuestDisks{}};
    for (const auto& path : disk_copy::LeftImages(notes).all_stale())
      both.back().disks.push_back(guestdisks::disk_at(path, guestdisks::Access::writes, false));
    if (both.back().disks.empty()) return {};
    guestdisks::resolve(both, timeout);
    for (const auto& used : both.front().disks)
      for (const auto& stale : both.back().disks)
        if (used.access != guestdisks::Access::views && guestdisks::overlap(used, stale))
          return stale.source;
    return {};
  };
  return surely_looked_up(find, timeout);
}

proc::Mounts own_mounts() {
  return proc::Mounts(proc::read_file("/proc/self/mountinfo").value_or(""));
}

// Empty: none.
std::string first_shared(const GuestDisks& guest, const std::vector<std::string>& declared) {
  const guestdisks::SharedStorage storage{own_mounts(), declared};
  for (const auto& disk : guest.disks)
    if (guestdisks::is_written(disk) && is_shared(disk, storage)) return disk.source;
  return {};
}

}  // namespace

std::optional<std::string> shared_disk(std::string_view xml,
                                       const std::vector<std::string>& declared) {
  auto guest = guestdisks::disks_of(xml);
  if (!guest || !guestdisks::writes_any(*guest)) return std::nullopt;
  const auto resolved = look_up_in_child(
      [&] {
        guestdisks::resolve(std::span(&*guest, 1), kDiskLookupTimeout);
        return first_shared(*guest, declared);
      },
      kDiskLookupTimeout);
  const auto disk = resolved.text ? *resolved.text : first_shared(*guest, declared);
  return disk.empty() ? std::nullopt : std::optional(disk);
}

ImageIds images_of(const std::string& list_path, std::string_view xml,
                   const std::vector<std::string>& declared) {
  auto guest = guestdisks::disks_of(xml);
  if (!guest || !guestdisks::writes_any(*guest)) return {};
  const auto find = [&] {
    guestdisks::resolve(std::span(&*guest, 1), kDiskLookupTimeout);
    return guestdisks::image_ids(*guest, {own_mounts(), declared, read_clusters(list_path)}).text();
  };
  return ImageIds::parse(surely_looked_up(find, kDiskLookupTimeout));
}

std::optional<std::string> disk_refusal(const std::string& list_path, std::string_view xml,
                                        std::chrono::milliseconds timeout) {
  const auto guest = guestdisks::disks_of(xml);
  if (!guest || !guestdisks::writes_any(*guest)) return std::nullopt;
  const auto owners = read_disk_list(list_path);
  if (!owners)
    return "guest " + guest->name + " may write a protected guest's disk: " + list_path +
           " cannot be read. Restart wardomd ('systemctl restart wardomd'), which writes it anew";
  // A protected guest's record says which images are current.
  if (!std::ranges::contains(*owners, guest->guest, &GuestDisks::guest))
    if (const auto stale = stale_image(
            *guest, std::filesystem::path(list_path).replace_filename(disk_copy::kNotesFolder),
            timeout);
        !stale.empty())
      return "Wardom refuses guest " + guest->name + ": " + stale +
             " is out of date, since a migration has copied it to another host. Start the guest "
             "there, and delete this file; to use the old data all the same, run 'touch' on it";
  const auto clusters = read_clusters(list_path);
  auto found = guestdisks::conflict(*guest, *owners, clusters).value_or("");
  if (found.empty() && !owners->empty())
    found = surely_looked_up(
        [&] { return resolved_conflict(*guest, *owners, clusters, timeout).value_or(""); },
        timeout);
  if (found.empty()) return std::nullopt;
  const bool on_ceph = std::ranges::any_of(
      guest->disks, [](const guestdisks::Disk& disk) { return disk.source.starts_with("rbd:"); });
  return "Wardom refuses guest " + guest->name + ": it would write " + found +
         ", which may be running on any host. Give it a disk of its own, or make this one "
         "<readonly/>; if both are meant to write it, declare it <shareable/> in both. "
         "If that guest was deleted, end its protection with `wardomctl guest unprotect`" +
         (on_ceph ? ". If it is in another Ceph cluster, `wardomctl guest check " + guest->name +
                        "` finds that out"
                  : "");
}

}  // namespace wardom::hook
