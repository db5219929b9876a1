// Reads who this boot of this machine is. Any thread.
#pragma once

#include <string>

#include "libha/core/base/identity.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::proc {

Result<Identity> read_identity();
// The boot's id as the kernel prints it; empty: unknown.
const std::string& this_boot();

}  // namespace wardom::proc
