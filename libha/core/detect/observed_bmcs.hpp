// A BMC without a usable GUID is shown to be its host's own by going off with it. The decider
// records that, and from then on the BMC also proves a death that nobody saw (decision 0069). Pure.
#pragma once

#include <vector>

#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

// By its GUID, or by such a record of this address and this machine.
bool bmc_is_its_own(const Evidence& evidence, HostId host);

// `recorded`, with what this decider sees now, and without BMCs that lie.
std::vector<ObservedBmc> observe_bmcs(const Evidence& evidence,
                                      const std::vector<ObservedBmc>& recorded, Instant now);

}  // namespace wardom::core
