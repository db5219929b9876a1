// The weekly time windows in which migrations that are not urgent may begin.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "libha/core/base/result.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::core {

inline constexpr std::size_t kMaxTimeWindows = 32;
inline constexpr std::size_t kMaxTimeWindowBytes = 64;

// "Mon-Fri 22:00-06:00", "Sat,Sun" or "01:00-05:00". The error continues a sentence that quotes
// the text.
Result<TimeWindow> parse_time_window(std::string_view text);

// Zero: a window is open, or there are none.
Duration time_until_open(std::span<const TimeWindow> windows, const LocalClock& clock,
                         WallTime now);

}  // namespace wardom::core
