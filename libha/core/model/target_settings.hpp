// What a host's wardom.toml says of the guests on it, as far as the target goes by it. Values only.
#pragma once

#include "libha/core/model/balance.hpp"
#include "libha/core/model/failures.hpp"
#include "libha/core/model/health.hpp"
#include "libha/core/model/migration.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::core {

struct TargetSettings {
  // Of guests for which nobody has said otherwise.
  IsolationResponse isolation{IsolationResponse::leave};
  FailurePolicy failures;
  unsigned parallel_starts{4};
  bool migrates{false};  // wardom.toml says how hosts reach each other's libvirt
  MigrationPolicy migration{};
  HealthPolicy health{};
  BalancePolicy balance{};
  bool other_domains{false};  // OwnersRead follows each first claim
  bool probes_stores{false};  // DisksWaiting::answered follows each guest's end
};

}  // namespace wardom::core
