#include "libha/core/model/local_disks.hpp"

#include <algorithm>
#include <charconv>
#include <string>
#include <vector>

#include "libha/core/base/host_text.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/core/model/replicas.hpp"

namespace wardom::core {
namespace {

// A backing file need not stand in the XML, but it has to be waived.
bool uses_image(const GuestEntry& entry, const DiskImage& image) {
  return entry.xml.contains(image.path + "'") || entry.xml.contains(image.path + '"') ||
         std::ranges::contains(entry.waived, "file:" + image.path);
}

}  // namespace

HostId disk_host(const GuestEntry& entry) {
  const auto used = [&](const DiskImage& image) { return uses_image(entry, image); };
  if (std::ranges::any_of(entry.local_disks.images, used)) return entry.local_disks.host;
  HostId bound = kNoHost;
  for (const auto& one : entry.needs)
    if (one.starts_with(need::kBound) && entry.manager == Manager::wardom)
      std::from_chars(one.data() + need::kBound.size(), one.data() + one.size(), bound.value);
  return bound;
}

std::string disks_elsewhere(const GuestEntry& entry, HostId host) {
  const HostId there = disk_host(entry);
  if (there == kNoHost || there == host) return {};
  return "its disks are on " + host_text(there) + ", and any copy on " + host_text(host) +
         " is stale or incomplete";
}

std::string disks_forbid(const GuestEntry& own, const MigrationSpec& spec, Level level) {
  if (is_replicated(own) && spec.method == MigrationMethod::post_copy)
    return "a guest on DRBD does not migrate by post-copy; use --mode pre-copy";
  if (spec.copy_images.empty())
    return disk_host(own) == kNoHost ? ""
                                     : "its disks are not shared; `wardomctl guest migrate " +
                                           own.name + " --copy-storage` takes them along";
  if (level < kSecondLevel)
    return "copying storage needs format level 2, to which the domain rises once all hosts run "
           "this release";
  if (spec.method == MigrationMethod::post_copy)
    return "storage is not copied by post-copy; use --mode pre-copy";
  for (const auto& image : own.local_disks.images)
    if (uses_image(own, image) &&
        !std::ranges::contains(spec.copy_images, image.path, &DiskImage::path))
      return image.path + " would stay behind; if it is a backing file now, run `virsh " +
             "blockpull`; if the guest no longer uses it, `wardomctl guest protect` the guest " +
             "again without waiving it";
  for (const auto& thing : need::names(own.needs, need::kLocalImage))
    if (std::ranges::none_of(spec.copy_images, [&](const DiskImage& image) {
          const auto file = image.path.substr(image.path.rfind('/') + 1);
          return ("file:" + image.path).starts_with(thing) ||
                 (thing.starts_with("volume:") && thing.ends_with("/" + file));
        }))
      return thing + " would stay behind, since the running guest does not write to it; restart " +
             "the guest with it, run `virsh blockpull`, or `wardomctl guest protect` the guest " +
             "again without waiving it";
  return {};
}

void offer_disks(GuestEntry& own, const std::vector<DiskImage>& images, HostId self) {
  auto& disks = own.local_disks;
  if (images.empty() || disks.host != self) disks = {};
  if (images.empty() || !own.hand_over) return;
  if (disks.host == kNoHost) disks.since = own.generation;
  disks.host = self;
  disks.offered = own.hand_over->generation;
  disks.images = images;
}

void hand_disks_over(GuestEntry& own, HostId to) {
  if (!copies_disks(own)) return;
  auto& disks = own.local_disks;
  std::erase_if(disks.stale, [&](const StaleCopy& copy) { return copy.host == to; });
  if (disks.stale.size() >= kMaxDomainHosts) {  // no older copy may be taken for abandoned
    disks.since = disks.stale.front().generation;
    disks.stale.erase(disks.stale.begin());
  }
  disks.stale.push_back({disks.host, own.generation});
  disks.host = to;
}

CopyFate copy_fate(const GuestEntry* record, const GuestEntry* own, HostId self,
                   Generation claimed_by) {
  if (own != nullptr && own->generation == claimed_by && is_active(own->phase))
    return own->phase == GuestPhase::holding ? CopyFate::kept : CopyFate::open;
  if (record == nullptr) return CopyFate::open;
  const auto& disks = record->local_disks;
  const bool had_them = std::ranges::any_of(disks.stale, [&](const StaleCopy& copy) {
    return copy.host == self && copy.generation >= claimed_by;
  });
  if (record->xml.empty() || disk_host(*record) == kNoHost || disks.host == self || had_them ||
      disks.since >= claimed_by)
    return CopyFate::kept;
  // Until the source has withdrawn its offer it may yet yield, whatever this host has refused.
  const bool offered = record->hand_over && record->hand_over->other == self &&
                       record->hand_over->generation == claimed_by;
  // A guest that does not run has not shown that its other copy still exists.
  const bool runs = record->phase == GuestPhase::holding && record->wanted == Wanted::running;
  return offered || !runs || disks.offered < claimed_by ? CopyFate::open : CopyFate::abandoned;
}

}  // namespace wardom::core
