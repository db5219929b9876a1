// What a balancer sees of a replay, and what it answers. It has no access to the trace.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "libha/core/migration/estimate.hpp"

namespace wardom::replay {

// A guest as its host has measured it in the step that has just ended.
struct SeenGuest {
  bool runs{false};
  std::size_t host{0};
  std::uint32_t vcpus{0};
  std::uint64_t memory_mib{0};
  std::uint64_t need_mib{0};  // of its host's memory
  double used{0};             // processors
  double steal{0};            // processors
  double resident_mib{0};     // the most that it has used since it started
  double disk_kib_per_second{0};
  double network_kib_per_second{0};
};

struct View {
  std::size_t step{0};
  std::uint32_t host_cpus{0};
  std::uint64_t host_mib{0};
  std::vector<std::int64_t> free_mib{};  // by host
  std::vector<SeenGuest> guests{};       // each keeps its index
  bool migrating{false};                 // earlier moves are not done, and no new one is taken
};

struct Move {
  std::size_t guest{0};
  std::size_t to{0};
};

class Rule {
 public:
  virtual ~Rule() = default;
  // Called after every step.
  virtual std::vector<Move> decide(const View& view) = 0;
};

// A link of 10 Gbit/s less Wardom's reserve.
inline constexpr core::MigrationPace kPace{1'000'000'000, std::chrono::seconds{2}};

// By Wardom's own estimate. The trace has no rates of dirty pages.
double migration_seconds(const SeenGuest& guest);

}  // namespace wardom::replay
