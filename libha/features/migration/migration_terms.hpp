// The terms on which a guest would migrate from this host, whatever its target: by its request, its
// own settings and wardom.toml, which needs a [migration]. On the loop's thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libha/core/migration/transport.hpp"
#include "libha/features/context.hpp"
#include "libha/features/migration/migration_plan.hpp"

namespace wardom::daemon {

// Fills in the plan's `spec` and `encrypted`, and refuses what cannot be had.
void settle_terms(const Sight& sight, const GuestEntry& guest, const MigrationAsk& ask,
                  MigrationPlan& plan);

core::TransportFacts transport_facts(const MigrationPlan& plan);

// Where the plan allows post-copy and the hosts have core::post_copy_faults(): names them. Unless
// their risk is accepted, the plan is refused, or it and the request turn to pre-copy.
void judge_post_copy(const core::MigrationPolicy& policy, const std::vector<std::string>& faults,
                     MigrationAsk& ask, MigrationPlan& plan);

// A remark for each of `streams` and `compression` that the plan's job would go without, and for
// untested versions at the source and at the plan's first target.
void remark_on_versions(const core::MigrationPolicy& policy, const core::HypervisorVersions& source,
                        const core::HypervisorVersions& target, MigrationPlan& plan);

// A remark if the plan's job core::risks_tls_rekey(). The versions may be unknown.
void remark_on_tls_rekey(const core::MigrationPolicy& policy,
                         const core::HypervisorVersions& versions, MigrationPlan& plan);

// The rate limit of a job that has the link to itself; 0: none.
std::uint64_t rate_limit_mib(const Sight& sight, Link link);

}  // namespace wardom::daemon
