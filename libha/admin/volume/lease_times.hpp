// A volume's lease times: their values for a new volume, and changing them while its hosts run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libha/admin/volume/volume_change.hpp"
#include "libha/core/base/timing.hpp"

namespace wardom::volume_admin {

// Sets T_F and W.
void set_lease_times(Geometry& geometry, Profile profile);
// L_late for a volume at this path, which need not exist yet.
std::uint32_t default_late_ms(const std::string& path);
// The same if the path is on a network file system; else 0.
std::uint32_t network_late_ms(const std::string& path);

struct LeaseTimesRequest {
  std::optional<Profile> profile;                      // nullopt: T_F and W stay
  std::optional<std::uint32_t> l_late_ms;              // nullopt: it stays
  Timing configured;                                   // in this host's wardom.toml
  std::string config_path;                             // of that file, for messages
  std::optional<std::uint32_t> l_late_after_off_ms{};  // nullopt: it stays
};

Outcome<ChangeResult> change_lease_times(VolumeChange& change, const LeaseTimesRequest& request);

}  // namespace wardom::volume_admin
