// A trace of guests' load, with the columns of Bitbrains' (GWA-T-12), in steps of five minutes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "agents/predict/table_input.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::replay {

inline constexpr double kStepSeconds = 300;
inline constexpr std::size_t kStepsPerDay = 288;

// The means of one step.
struct Sample {
  bool runs{false};
  float cpu_mhz{0};
  float memory_used_mib{0};
  float disk_kib_per_second{0};
  float network_kib_per_second{0};
};

struct TraceGuest {
  std::string name{};
  std::uint32_t vcpus{0};         // the most that it ever has
  std::uint64_t memory_mib{0};    // the most that it ever has
  std::vector<Sample> samples{};  // one for each step
};

struct Trace {
  std::vector<TraceGuest> guests{};  // by name
  std::size_t steps{0};
  double core_mhz{0};  // of the fastest core
};

// Rows may come in any order. Those of one guest and step are averaged; a sample stands in for up
// to two missing ones. A guest does not run in a longer gap, or without cores, capacity or memory.
// Only the first `most_steps` are kept. The error names the file and the line.
Result<Trace> parse_trace(const predict::TableText& table, std::size_t most_steps);

}  // namespace wardom::replay
