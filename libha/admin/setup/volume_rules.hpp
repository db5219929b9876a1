// Which path setup takes as the state volume, and how it lays that out. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/admin/setup/cluster.hpp"
#include "libha/config/config.hpp"

namespace wardom::setup {

inline constexpr const char* kVolumeIsHeld =
    "the state volume is on hold; `wardomctl volume resume` ends that";

// `views`: of `config.volume.path`, by each host. Returns what all see: nothing yet, an empty
// volume, or a Wardom volume that is this cluster's or was never used. Error: why it is none.
Result<VolumeView> judge_volume(const Cluster& cluster, const Config& config,
                                const std::vector<VolumeView>& views);

// Error: a file that no host has yet drops a host which uses the volume, or gives a used id to
// another name or domain.
Result<void> check_keeps_hosts(const Config& config, const VolumeView& view);
// The same for a file that hosts have, in which a host may have been renamed.
Result<void> check_leaves_no_host(const Cluster& cluster, const Config& config,
                                  const std::vector<VolumeView>& views);
// As /dev/sdb: the kernel gives such names out anew at each boot.
bool is_unstable_name(const std::string& path);

// With room to grow, where the volume has that. Error: the volume is too small.
Result<VolumeOrder> volume_order(const Config& config, const VolumeView& view,
                                 const std::string& uuid, std::uint32_t l_late_ms);
Geometry geometry_of(const VolumeOrder& order);

// The empty disks that all hosts have.
Disks common_disks(const std::vector<Disks>& of_hosts);

// "64 MiB", rounded up.
std::string mebibytes_text(std::uint64_t bytes);

}  // namespace wardom::setup
