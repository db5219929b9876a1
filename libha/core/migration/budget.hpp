// The budgets of live migration: how many jobs a source, a target and a link take at a time, how a
// link's rate is shared, and who is first when they are used up. The decider and each source count
// the same jobs, from the volume alone, so a new decider needs no state of the old one.
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>
#include <optional>
#include <vector>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/time.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

struct MigrationJob {
  GuestId guest;
  HostId from;
  HostId to;
  std::optional<Link> link{};  // nullopt: not recorded, so it counts on both
};

enum class Budget : std::uint8_t { source, target, link };

// The jobs that are in progress in the domain, at most one for each guest.
class MigrationLoad {
 public:
  MigrationLoad() = default;
  // Open assignments and bids, and hand-overs that a source has not ended yet. `decision` may be
  // nullptr.
  MigrationLoad(const Board& board, const Decision* decision);

  // Replaces an earlier job of the same guest.
  void add(const MigrationJob& job);
  // The first budget that has no room for the job. Jobs of its own guest do not count.
  std::optional<Budget> exhausted(const MigrationJob& job, const MigrationPolicy& policy) const;
  bool any_other_than(GuestId guest) const;
  // The job's share of a host's link in MiB/s, at least 1. 0: `link_mib` is 0, which is unknown.
  std::uint64_t share(const MigrationJob& job, HostId host, std::uint64_t link_mib,
                      const MigrationPolicy& policy) const;

 private:
  std::vector<MigrationJob> jobs_;
};

// The lower of two rate limits, of which 0 is none.
std::uint64_t lower_rate(std::uint64_t a, std::uint64_t b);

// Priority orders the requests that have waited for the same number of such periods.
inline constexpr Duration kMigrationAgingPeriod = std::chrono::minutes{10};

// A waiting request's place: the lower rank goes first.
class MigrationRank {
 public:
  // `arrival`: grows with each request.
  MigrationRank(std::int32_t priority, Duration waited, std::uint64_t arrival)
      : periods_(-(waited / kMigrationAgingPeriod)),
        priority_(-std::int64_t{priority}),
        arrival_(arrival) {}

  // It has waited for a whole period. The first such request keeps its place in every budget while
  // it waits for the others; otherwise they might never have room at the same time.
  bool overdue() const { return periods_ < 0; }
  friend auto operator<=>(const MigrationRank&, const MigrationRank&) = default;

 private:
  std::int64_t periods_;   // negated
  std::int64_t priority_;  // negated
  std::uint64_t arrival_;
};

}  // namespace wardom::core
