// Which hosts a running guest could migrate to, by what this host has read and heard of them, and
// by the planner that places guests. No libvirtd is asked. On the loop's thread.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "libha/api/migration_plan.hpp"
#include "libha/api/views.hpp"
#include "libha/preflight/guest_look.hpp"
#include "libha/preflight/target_look.hpp"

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
RankedTargets rank_targets(const Sight& sight, GuestEntry guest, const preflight::GuestFacts& facts,
                           std::size_t most);

// What speaks against the host that `ask` names.
preflight::Findings judge_target(const Sight& sight, GuestEntry guest,
                                 const preflight::GuestFacts& facts, const MigrationAsk& ask);

// The link that a migration to that host would take now; nullopt: none that it may use is up.
std::optional<Link> link_to(const Sight& sight, HostId host);
// Its libvirtd, over that link.
preflight::Target libvirt_of(const Sight& sight, HostId host, bool named);

preflight::GuestQuestion question_about(const Sight& sight, const GuestEntry& guest);

}  // namespace wardom::daemon
