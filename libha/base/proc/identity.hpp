// Reads who this boot of this machine is. Any thread.
#pragma once

#include "libha/core/base/identity.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::proc {

Result<Identity> read_identity();

}  // namespace wardom::proc
