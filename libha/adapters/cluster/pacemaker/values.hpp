// Values in a CIB, read as Pacemaker reads them.
#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace wardom::pacemaker {

// Of an operation for which the CIB sets none.
inline constexpr std::chrono::seconds kDefaultTimeout{20};
// Of a fencing, likewise.
inline constexpr std::chrono::seconds kDefaultFencingTimeout{60};
// fence_wardom's power_timeout, likewise.
inline constexpr std::chrono::seconds kDefaultPowerTimeout{50};

bool is_true(const std::string& value);
// "90", "90s", "2min", "1500ms". nullopt: Pacemaker cannot read it.
std::optional<std::chrono::milliseconds> duration_of(const std::string& value);

}  // namespace wardom::pacemaker
