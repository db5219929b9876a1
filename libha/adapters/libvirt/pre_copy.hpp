// A pre-copy job under the steering of core/migration.
#pragma once

#include <optional>
#include <string>

#include "libha/adapters/libvirt/halt_watch.hpp"
#include "libha/adapters/libvirt/handles.hpp"
#include "libha/adapters/libvirt/migration_job.hpp"
#include "libha/adapters/libvirt/migration_plan.hpp"

namespace wardom::libvirt {

struct PreCopyFailure {
  std::string error;
  bool not_converging{false};  // the steering has ended it
  bool would_repeat{false};    // libvirt refuses this guest for this target
};

// Blocks as MigrationJob::run does. Aborts the job if the guest crashes, so that libvirt handles
// the crash.
std::optional<PreCopyFailure> run_pre_copy(virDomainPtr guest, MigrationJob& job,
                                           const MigrationPlan& plan, const HaltWatch& halt);

}  // namespace wardom::libvirt
