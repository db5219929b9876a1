// Reads a BMC with settings that are in no file yet.
#pragma once

#include "libha/admin/setup/messages.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::setup {

// Opens one session, reads the power state and the GUID, and closes it.
Result<BmcReading> read_bmc(const BmcQuery& query);

}  // namespace wardom::setup
