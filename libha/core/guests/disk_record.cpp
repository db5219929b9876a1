#include "libha/core/guests/disk_record.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "libha/core/base/host_text.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::core {

std::string why_not_protected_here(const GuestEntry& request, const GuestEntry& record,
                                   HostId self) {
  GuestEntry entry = request;
  entry.local_disks = record.local_disks;
  const auto is_same_image = [&](const std::string& one) {
    return one.starts_with(need::kLocalImage) && std::ranges::contains(record.needs, one);
  };
  if (std::ranges::any_of(request.needs, is_same_image)) entry.needs = record.needs;
  const auto no = disks_elsewhere(entry, self);
  const bool declares = declares_disks(request, self);
  if (no.empty() || declares == records_nothing(record)) return {};
  if (declares)
    return entry.name + " is protected, and " + no + "; to give them up, run `wardomctl guest " +
           "unprotect " + entry.name + "` first";
  return entry.name + " is not protected here: " + no + "; protect it on " +
         host_text(disk_host(entry)) + ". If the copy here is to count from now on, as after a " +
         "restore, add `--disks-on " + host_text(self) + "`";
}

void take_declared_disks(GuestEntry& claim, HostId self) {
  if (!copies_disks(claim) || claim.local_disks.host == self) return;
  hand_disks_over(claim, self);
  claim.local_disks.since = claim.generation;  // no earlier copy is taken for an abandoned one
}

bool has_declared_disks(const GuestEntry& claim) {
  return copies_disks(claim) && claim.local_disks.since == claim.generation;
}

// The check before protection lets a local image pass only if it is waived or accepted.
void forget_shared_images(GuestEntry& own) {
  auto local = need::names(own.needs, need::kAccepted);
  local.insert(local.end(), own.waived.begin(), own.waived.end());
  std::erase_if(own.local_disks.images, [&](const DiskImage& image) {
    return std::ranges::none_of(local, [&](const auto& one) { return one.ends_with(image.path); });
  });
  if (own.local_disks.images.empty()) own.local_disks = {};
}

}  // namespace wardom::core
