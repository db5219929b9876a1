// One wardom-health on a host.
#pragma once

#include <filesystem>

#include "libha/base/proc/descriptor.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::collector {

// Held until the descriptor is closed. `folder` is made if it is missing.
Result<proc::Descriptor> lock_instance(const std::filesystem::path& folder);

}  // namespace wardom::collector
