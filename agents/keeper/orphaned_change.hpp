// A change of the volume (libha/adapters/volume/disk/hold.hpp) whose command ran in a boot that has
// ended. Before its commit it is undone, and after it the new volume is taken into use (decision
// 0015).
#pragma once

#include <functional>

#include "libha/adapters/volume/disk/volume_file.hpp"

namespace wardom::keeper {

// Only a command ends this state: a move or a change of the lease times, not a planned hold.
bool awaits_command(const VolumeState& state);

// The command's boot has ended, by its BMC or by its machine's next boot. Takes the volume into
// use, if that boot's slot stands still for `watch`. Blocks.
Result<void> end_orphaned_change(const disk::VolumeFile& volume, const VolumeState& state,
                                 Duration watch, const std::function<bool()>& stopped);

}  // namespace wardom::keeper
