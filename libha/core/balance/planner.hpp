// One round of balancing: the few migrations that mend rules and lower contention. Pure and
// deterministic; it shares nothing with its caller, so it may run on any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "libha/core/migration/estimate.hpp"
#include "libha/core/model/balance.hpp"
#include "libha/core/placement/placement.hpp"

namespace wardom::core {

struct SceneHost {
  Candidate candidate;  // as for placement: with all its guests counted
  bool known{false};    // its figures are fresh
  bool ill{false};      // by health, also where that is only advice: it is given no guest
  std::uint32_t other_cpu{0};
  std::uint32_t memory_pressure{0};
  std::uint32_t network_kib_per_second{0};  // that its guests' network carries; 0: unknown
  MigrationPace pace{};                     // of a migration from it
};

struct SceneGuest {
  Seeker seeker;
  HostId host;
  std::optional<Demand> demand{};  // nullopt: missing or stale, so it stays
  bool movable{true};              // false: pinned, Pacemaker's, busy, or it has failed to migrate
  Duration here_for{};
  HostId home{};  // the host that it was recovered from; kNoHost: none
};

struct BalanceScene {
  BalancePolicy policy{};
  PlacementPolicy placement{};
  MigrationPolicy migration{};
  std::vector<SceneHost> hosts{};    // those that can take guests
  std::vector<SceneGuest> guests{};  // all that run on these
};

BalancePlan plan_balance(const BalanceScene& scene);

}  // namespace wardom::core
