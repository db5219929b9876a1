#include "libha/features/guests/needs/recorded_images.hpp"

#include <algorithm>

#include "libha/base/proc/process.hpp"
#include "libha/features/guests/disks/resolve.hpp"
#include "libha/features/guests/disks/shared_images.hpp"
#include "libha/features/guests/needs/ceph_facts.hpp"

namespace wardom::needs {

ImageIds images_to_record(const Site& site, const Subject& subject) {
  const auto disks_in = [](const std::string& xml) {
    return guestdisks::disks_of(xml).value_or(guestdisks::GuestDisks{});
  };
  std::vector both{disks_in(subject.xml)};
  both.push_back(
      disks_in(proc::read_file(site.status_dir + "/" + both[0].name + ".xml").value_or("")));
  const bool complete = guestdisks::resolve(both, site.timeout).empty();
  const guestdisks::SharedStorage storage{
      proc::Mounts(proc::read_file(site.mountinfo).value_or("")), site.shared_paths,
      site.ceph->clusters()};
  auto defined = guestdisks::image_ids(both[0], storage);
  // A first claim and the audit compare them with the other domains' next. Pacemaker's later
  // starts, which name no host, do not.
  if (!need::has_kind(subject.recorded, subject.host == kNoHost ? need::kChecked : need::kImages))
    return defined;
  auto kept = ImageIds::of(subject.recorded);
  const auto running = guestdisks::image_ids(both[1], storage);
  // A disk may be out of reach, or not active while its guest is off.
  const bool all_known = complete && std::ranges::all_of(both[0].disks, [&](const auto& disk) {
                           return !disk.source.starts_with("rbd:") ||
                                  !guestdisks::cluster_of(disk, storage.clusters).empty();
                         });
  if (all_known) kept = kept.without(kept.without(defined));
  kept.ids.insert(running.ids.begin(), running.ids.end());
  return kept;
}

}  // namespace wardom::needs
