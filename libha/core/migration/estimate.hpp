// How long a live migration would take, and by which method. Pure: also the cost of a migration.
#pragma once

#include <cstdint>
#include <optional>

#include "libha/core/base/time.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::core {

enum class MigrationMode : std::uint8_t { automatic, pre_copy, post_copy };

// What has to be sent.
struct MigrationSize {
  std::uint64_t memory_bytes{0};
  std::uint64_t used_bytes{0};  // of the memory; the rest is pages of zeros
  std::uint64_t disk_bytes{0};  // of disks that are copied
  // What changes within one second; nullopt: not measured, and taken as nothing.
  std::optional<std::uint64_t> dirty_bytes_per_second{};
};

struct MigrationPace {
  std::uint64_t bytes_per_second{0};  // that the link carries
  Duration overhead{};                // claim, QEMU's start at the target, and hand-over
};

struct MigrationEstimate {
  MigrationMethod method{MigrationMethod::pre_copy};
  std::optional<Duration> time{};  // nullopt: it does not converge
  unsigned passes{0};
  unsigned throttle_percent{0};       // the most by which the guest is slowed
  std::uint64_t bytes_per_second{0};  // the link's rate, within the job's limit
};

// `spec`: with the rate limit, the pause budget and whether post-copy is allowed. The mode
// `automatic` takes post-copy where that is allowed and the steering would give pre-copy up.
MigrationEstimate estimate_migration(const MigrationSize& size, const MigrationPace& pace,
                                     MigrationMode mode, const MigrationSpec& spec,
                                     const MigrationPolicy& policy);

// The time that it takes to find pages of zeros, which are not sent.
Duration zero_scan_time(std::uint64_t bytes);

}  // namespace wardom::core
