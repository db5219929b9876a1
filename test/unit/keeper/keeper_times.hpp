// Instants for the keeper's pure parts.
#pragma once

#include "libha/core/base/time.hpp"

namespace wardom {

inline constexpr Duration kTick{1};
constexpr Instant at(Duration d) { return Instant{std::chrono::seconds{1000} + d}; }

}  // namespace wardom
