// migration.windows: a window that is accepted opens within a week, and is open then.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>

#include "libha/core/base/check.hpp"
#include "libha/core/migration/windows.hpp"
#include "targets.hpp"

using namespace wardom;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto window = core::parse_time_window({reinterpret_cast<const char*>(data), size});
  if (!window) return 0;
  const std::span windows(&window.value(), 1);
  const WallTime now{static_cast<std::int64_t>(size) * 37'000'000};
  const auto wait = core::time_until_open(windows, {}, now);
  WARDOM_CHECK(wait >= Duration::zero() && wait < std::chrono::weeks{1});
  WARDOM_CHECK(core::time_until_open(windows, {}, {now.ms + whole_ms(wait)}) == Duration::zero());
  return 0;
}
