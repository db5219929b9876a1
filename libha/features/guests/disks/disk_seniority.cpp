#include "libha/features/guests/disks/disk_seniority.hpp"

#include <algorithm>

#include "libha/features/guests/disks/disk_keys.hpp"

namespace wardom::guestdisks {

void DiskSeniority::note(const std::vector<GuestDisks>& guests) {
  auto before = std::exchange(since_, {});
  ++notes_;
  for (const auto& guest : guests)
    for (const auto& disk : guest.disks)
      // A snapshot makes it a backing image for a while.
      if (disk.access == Access::writes ||
          (disk.access == Access::reads && before.contains({guest.guest, disk.source})))
        since_.insert(*before.try_emplace({guest.guest, disk.source}, notes_).first);
}

std::vector<GuestDisks> DiskSeniority::applied(std::vector<GuestDisks> guests,
                                               const std::set<GuestId>& off) const {
  if (off.empty()) return guests;
  std::map<std::string, std::uint64_t> first;  // by key, among the guests that should run
  for (const auto& guest : guests)
    for (const auto& disk : guest.disks)
      if (disk.access == Access::writes && !off.contains(guest.guest))
        for (const auto& key : disk.keys)
          if (!key.starts_with(kWithinPrefix))
            first.emplace(key, since_.at({guest.guest, disk.source}));
  for (auto& guest : guests)
    for (auto& disk : guest.disks) {
      const auto is_senior = [&](const std::string& key) {
        return first.contains(key) && first.at(key) < since_.at({guest.guest, disk.source});
      };
      if (disk.access == Access::writes && off.contains(guest.guest) &&
          std::ranges::any_of(disk.keys, is_senior))
        disk.access = Access::views;
    }
  return guests;
}

}  // namespace wardom::guestdisks
