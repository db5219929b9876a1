// For how long after a proof a write of the dead boot may still land (decision 0081). Pure.
#pragma once

#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

// The proof shows that the machine has lost power or was reset, so that nothing is left in it that
// could send or repeat a write.
bool shows_machine_stop(const Evidence& evidence, HostId host, const Incarnation& boot,
                        Proof proof);

// L_late_after_off for such a proof, and else the longer one of that and `late`, which is L_late.
Duration write_delay(const Evidence& evidence, HostId host, const Incarnation& boot, Proof proof,
                     Duration late);

}  // namespace wardom::core
