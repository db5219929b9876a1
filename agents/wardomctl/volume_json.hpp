// The state volume's geometry and records as JSON. Unknown values are null. Pure.
#pragma once

#include <optional>
#include <string>

#include "agents/wardomctl/volume_output.hpp"
#include "libha/wire/layout.hpp"

namespace wardom::ctl {

// The sums of the lease rule for a volume's profile.
struct Sums {
  std::int64_t d_ms;       // D: silence that proves a lease expired
  std::int64_t starts_ms;  // D + L_late: when guests of a host without power proof may start
  std::int64_t kills_ms;   // 3/4 T_F: an outage of the volume kills guests
  std::int64_t resets_ms;  // T_F + W: and by then resets their host
};
Sums sums_of(const Geometry& geometry);

VolumeGeometry shown_geometry(std::optional<std::string> path, const Geometry& geometry);
UseOfVolume shown_use(const VolumeState& state);
// nullopt: the payload is malformed.
std::optional<DumpedRecord> dumped_record(Region region, wire::View payload, Level level);
CellOwner owner_of_cell(const Geometry& geometry, const Cell& cell);
std::string to_hex_text(wire::View bytes);

}  // namespace wardom::ctl
