// What a running guest shows of life, for its hang rule.
#pragma once

#include <string>

#include "libha/adapters/libvirt/handles.hpp"
#include "libha/adapters/libvirt/life_reading.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::libvirt {

// Takes up to 10 s for an agent that does not answer.
LifeReading read_life_signs(virConnectPtr conn, GuestId guest);

// Writes the guest's first screen to `stem` with the extension of its format, and returns the name.
Result<std::string> save_screenshot(virConnectPtr conn, GuestId guest, const std::string& stem);

}  // namespace wardom::libvirt
