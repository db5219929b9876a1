// Moves a volume to another device or file while its hosts run.
#pragma once

#include <cstdint>
#include <string>

#include "libha/adapters/volume/disk/format.hpp"
#include "libha/admin/volume/volume_change.hpp"

namespace wardom::volume_admin {

struct MoveRequest {
  std::string target;        // an absolute path, the same on every host
  std::uint32_t hosts{0};    // the highest host id of the new volume; 0: as the old one
  std::uint32_t domains{0};  // likewise
  bool force{false};         // also over a target that is not empty
  disk::Space space{disk::Space::allocated};
};

// The commit is the write of `moved` to the old volume. A move that was interrupted before it is
// undone and made again; one that was interrupted after it is completed.
Outcome<ChangeResult> move_volume(VolumeChange& change, const MoveRequest& request);

}  // namespace wardom::volume_admin
