// Which way a guest of this host migrates: to which host, over which link, and at what rate.
// Keeps no state.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/guests/evacuation_rules.hpp"
#include "libha/core/guests/own_table.hpp"
#include "libha/core/migration/budget.hpp"
#include "libha/core/migration/planner.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {

class MigrationRoutes {
 public:
  MigrationRoutes(const Evidence& evidence, const Board& board, const Capacity& capacity,
                  const OwnTable& table, MigrationPolicy policy);

  const MigrationPlanner& planner() const { return planner_; }
  const MigrationPolicy& policy() const { return planner_.policy(); }
  // The domain's jobs, as far as the volume shows them.
  MigrationLoad load() const;

  // With the room that this host's other guests are about to take. `asked`: jobs that have no
  // assignment yet.
  TargetPlan plan(TargetQuery query, const std::vector<MigrationJob>& asked, Instant now) const;
  // The same for a guest that has to go for an evacuation.
  TargetPlan plan_evacuation(const GuestEntry& own, const std::vector<HostId>& failed_on,
                             const MigrationLoad& load, const std::vector<MigrationJob>& asked,
                             Instant now) const;
  // Those to which the decider would assign a guest.
  std::set<HostId> fit_hosts(Instant now) const;
  bool is_dead(HostId host) const;
  // For a request that names no link. `failed`: the link of the last attempt, if that failed.
  Link choose_link(HostId to, std::optional<Link> failed, Instant now) const;
  // MiB/s; 0: no limit. `wanted`: the request's own limit, or 0.
  std::uint64_t rate(const MigrationJob& job, std::uint64_t wanted,
                     const MigrationLoad& load) const;

 private:
  std::vector<Seeker> restarts_without_host() const;
  bool works(Link link, HostId to, Instant now) const;
  std::uint64_t link_rate(HostId host, Link link) const;

  const Evidence& evidence_;
  const Board& board_;
  const Capacity& capacity_;
  const OwnTable& table_;
  const MigrationPlanner planner_;
};

}  // namespace wardom::core
