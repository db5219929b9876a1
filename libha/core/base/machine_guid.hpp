// A machine's GUID, as its DMI table and its BMC spell it. Pure functions.
#pragma once

#include "libha/core/base/ids.hpp"

namespace wardom::core {

// One spelling for all byte orders of a GUID. IPMI 2.0 (section 20.8) sends the reverse of RFC
// 4122's order, SMBIOS reverses the first three fields only, BMCs use any of the three, and tools
// print whichever they guess.
Bits128 canonical_guid(const Bits128& guid);

// Zero, all bytes equal, or a value that firmware ships on many machines; in any byte order.
bool is_placeholder_guid(const Bits128& guid);

// The bytes of a BMC's answer as Linux prints a DMI UUID: the order that most BMCs use.
Bits128 smbios_order(const Bits128& guid);

}  // namespace wardom::core
