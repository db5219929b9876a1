// The terms on which a guest would migrate from this host, whatever its target: by its request, its
// own settings and wardom.toml, which needs a [migration]. On the loop's thread.
#pragma once

#include <cstdint>

#include "libha/api/migration_plan.hpp"
#include "libha/api/views.hpp"
#include "libha/core/migration/transport.hpp"

namespace wardom::daemon {

// Fills in the plan's `spec` and `encrypted`, and refuses what cannot be had.
void settle_terms(const Sight& sight, const GuestEntry& guest, const MigrationAsk& ask,
                  MigrationPlan& plan);

// A remark for each of `streams` and `compression` that the plan's job would go without.
void remark_on_transport(const core::MigrationPolicy& policy,
                         const core::HypervisorVersions& versions, MigrationPlan& plan);

// The rate limit of a job that has the link to itself; 0: none.
std::uint64_t rate_limit_mib(const Sight& sight, Link link);

}  // namespace wardom::daemon
