// The answers of the core's migration planner, in words for people. No libvirtd is asked. On the
// loop's thread.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "libha/features/context.hpp"
#include "libha/features/migration/migration_plan.hpp"
#include "libha/features/migration/preflight/guest_look.hpp"
#include "libha/features/migration/preflight/target_look.hpp"

namespace wardom::daemon {

// The id of a refusal that may end within seconds: the host is alive, and not ready for guests.
inline constexpr const char* kTargetUnready = "target-unready";

struct RankedTargets {
  std::vector<PlannedTarget> targets;
  std::string why_first;
  std::vector<ExcludedHost> excluded;
};

// All of these need a [migration] in wardom.toml.

// The best `most` hosts. `excluded` is complete if there are fewer.
RankedTargets rank_targets(const Sight& sight, const GuestEntry& guest,
                           const preflight::GuestFacts& facts, std::size_t most);

// What speaks against the host that `ask` names.
preflight::Findings judge_target(const Sight& sight, GuestEntry guest,
                                 const preflight::GuestFacts& facts, const MigrationAsk& ask);

// Its libvirtd, over the link that a migration would take now.
preflight::Target libvirt_of(const Sight& sight, HostId host, bool named);

preflight::GuestQuestion question_about(const Sight& sight, const GuestEntry& guest);

}  // namespace wardom::daemon
