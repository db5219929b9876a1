// For how long after a proof a write of the dead boot may still land (decision 0081). Pure.
#pragma once

#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

// L_late_after_off if the proof shows that the machine has lost power or was reset, so that nothing
// in it can repeat a write. Else the longer one of that and `late`, which is L_late.
Duration write_delay(const Evidence& evidence, HostId host, const Incarnation& boot, Proof proof,
                     Duration late);

// A storage that has stalled for all hosts may hold their writes for any time. They have landed
// `late` after it began to answer this host without a gap; nullopt: it has not begun.
std::optional<Instant> stall_drained_at(const Evidence& evidence, Duration late);

}  // namespace wardom::core
