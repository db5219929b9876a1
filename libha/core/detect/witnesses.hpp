// A power-off that went to the wrong BMC makes that BMC read off, and silences a healthy host.
// So where an off reading may follow from a power-off, the other hosts are its witnesses: each must
// be seen alive after it (docs/internals/decisions/0037). Pure.
#pragma once

#include "libha/core/detect/evidence.hpp"

namespace wardom::core {

// The members that lived until that power device of `host` went off, and have not been seen alive
// since. None where it went off with its host's silence, as in a power cut.
MemberSet missing_witnesses(const Evidence& evidence, HostId host, std::size_t device, Instant now);

}  // namespace wardom::core
