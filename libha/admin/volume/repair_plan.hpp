// What to write in place of the damaged extents of a cell. Reads the volume, and writes nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libha/adapters/volume/disk/survey.hpp"

namespace wardom::volume_admin {

// Of one cell, by twin number.
using Extents = std::vector<disk::Look>;

Extents read_extents(const disk::VolumeFile& volume, const Cell& cell);
// Damaged; or, of the superblock, anything but intact.
bool needs_rewrite(const Cell& cell, const disk::Look& extent);
// The highest incarnation that the host's slot, decision or table shows.
Incarnation newest_incarnation(const disk::VolumeFile& volume, HostId host);

struct RepairPlan {
  Cell cell;
  std::vector<std::uint8_t> twins;  // to be written
  wire::Head head;
  wire::Bytes payload;
  std::string description;
};

// A copy of the newest intact extent, or else an empty record. nullopt: a ballot whose content
// cannot be determined.
std::optional<RepairPlan> plan_repair(const disk::VolumeFile& volume, const Cell& cell,
                                      const Extents& extents);

}  // namespace wardom::volume_admin
