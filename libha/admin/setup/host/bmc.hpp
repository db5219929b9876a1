// Reads a BMC with settings that are in no file yet.
#pragma once

#include "libha/admin/setup/messages.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::setup {

// Opens one session, reads the power state and the GUID, and closes it.
Result<BmcReading> read_bmc(const BmcQuery& query);
// Also asks again after silence: a BMC that is in use misses a request now and then.
BmcReading read_busy_bmc(const BmcQuery& query);

}  // namespace wardom::setup
