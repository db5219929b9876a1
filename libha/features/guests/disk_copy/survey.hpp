// At the source: what the target has to create for the disks that a migration copies. Blocks for a
// few Site::timeout at most.
#pragma once

#include <string>
#include <vector>

#include "libha/adapters/libvirt/guestxml/disk_sources.hpp"
#include "libha/core/base/result.hpp"
#include "libha/core/model/records.hpp"
#include "libha/features/guests/needs/site.hpp"

namespace wardom::disk_copy {

// `targets`: its disks that are not shared, such as "vdb". Error: one of them cannot be copied,
// with the remedy.
Result<std::vector<DiskImage>> survey(const needs::Site& site, GuestId guest,
                                      const std::vector<std::string>& targets);

// One such disk, without its capacity.
Result<DiskImage> describe_image(const needs::Site& site, const guestxml::DiskSource& disk);

// For the target, which takes none of this on trust: path and mode are such as survey() gives.
bool is_plain_image(const DiskImage& image);
// Error: one of them is not a disk of that definition that may be copied.
Result<void> check_defined(const std::string& xml, const std::vector<DiskImage>& images);

}  // namespace wardom::disk_copy
