// When libvirtd was restarted, in a file that outlives wardom-health.
#pragma once

#include <filesystem>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::health {

// A damaged file counts as all the restarts that are allowed, at the time it was written.
std::vector<WallTime> read_restarts(const std::filesystem::path& file);

Result<void> write_restarts(const std::filesystem::path& file,
                            const std::vector<WallTime>& restarts);

}  // namespace wardom::health
