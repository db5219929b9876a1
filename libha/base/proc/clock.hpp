// The system's clocks (clock_gettime(2)). Any thread.
#pragma once

#include <chrono>
#include <ctime>

#include "libha/core/base/check.hpp"
#include "libha/core/base/time.hpp"

namespace wardom::proc {

inline Duration read_clock(clockid_t clock) {
  timespec time{};
  WARDOM_CHECK(::clock_gettime(clock, &time) == 0);
  return std::chrono::seconds{time.tv_sec} + std::chrono::nanoseconds{time.tv_nsec};
}

// The clock of leases and timeouts: it is not slewed, and stops in suspend.
inline Instant raw_now() { return Instant{read_clock(CLOCK_MONOTONIC_RAW)}; }

}  // namespace wardom::proc
