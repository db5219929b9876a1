// Whether a silent host may be taken for hung, and so be powered off (decision 0045). Each function
// returns what is still waited for, for people; empty: nothing. The texts hold no running time,
// since every change of one is logged. Pure.
#pragma once

#include <string>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

// The host has been silent for timing.power_off_after, and the volume is neither away nor held.
std::string why_not_due(const Evidence& evidence, HostId host, Instant now);

// A majority of the domain's hosts do not hear it, or corosync's ring has dropped it.
std::string why_no_consent(const Evidence& evidence, HostId host, Instant now);

}  // namespace wardom::core
