// A host's findings in words, as its report carries them to the others. For people alone.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "libha/core/model/health.hpp"
#include "libha/wire/bytes.hpp"

namespace wardom::wire {

inline constexpr std::size_t kMaxSummaryFindings = 8;

// wardom-health, as its wardomd sees it.
enum class Collector : std::uint8_t {
  absent,  // it has not reported to this wardomd
  running,
  silent,  // it has stopped reporting
};

struct HealthSummary {
  Collector collector{Collector::absent};
  core::HealthState state{core::HealthState::unknown};
  // The gravest, without `rule`. Texts are within the limits of core/model/health.hpp.
  std::vector<core::Finding> findings{};
  std::uint8_t omitted{0};
  friend bool operator==(const HealthSummary&, const HealthSummary&) = default;
};

void write_health_summary(Writer& out, const HealthSummary& summary);
HealthSummary read_health_summary(Reader& in);

}  // namespace wardom::wire
