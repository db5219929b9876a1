// What holds for every sample, whatever its source has read.
#pragma once

#include <algorithm>
#include <cmath>
#include <string>

#include "libha/base/input/text.hpp"
#include "libha/core/base/check.hpp"
#include "libha/core/health/sample.hpp"

namespace wardom::fuzzing {

inline void check_one_line(const std::string& text, std::size_t most) {
  WARDOM_CHECK(text.size() <= most && input::is_utf8(text));
  WARDOM_CHECK(std::ranges::none_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; }));
}

inline void check_sample(const core::Sample& sample) {
  check_one_line(sample.failure, core::kMaxFindingTextBytes);
  for (const auto& rejected : sample.rejected) check_one_line(rejected, core::kMaxFindingTextBytes);
  WARDOM_CHECK(sample.parts.size() <= core::kMaxSampleParts);
  for (const auto& part : sample.parts) {
    check_one_line(part.name, core::kMaxPartNameBytes);
    check_one_line(part.says, core::kMaxFindingTextBytes);
    for (const auto& measure : part.measures) WARDOM_CHECK(std::isfinite(measure.value));
  }
}

}  // namespace wardom::fuzzing
