// Post-copy jobs, as blocking calls on one connection (docs/internals/decisions/0047). Nothing here
// ever resumes the guest at its source.
#pragma once

#include <functional>

#include "libha/adapters/libvirt/handles.hpp"
#include "libha/adapters/libvirt/migration_job.hpp"
#include "libha/port/hypervisor.hpp"

namespace wardom::libvirt {

// Sends a running guest, and has the job switch as soon as QEMU sends.
port::ActDone run_post_copy(virConnectPtr conn, virDomainPtr guest, MigrationJob& job,
                            const MigrationPlan& plan);

// For MigrationSpec::continues. Resumes a job that has switched, or follows it where QEMU still
// sends. Returns when the job is over, or has stalled for some seconds.
port::ActDone continue_post_copy(virConnectPtr conn, MigrationJob& job, bool encrypted);

// Aborts the guest's job, unless it has switched. The two functions are as for abort_migration().
port::ActDone abort_post_copy(virConnectPtr conn, GuestId guest,
                              const std::function<bool()>& expected,
                              const std::function<bool()>& wait);

}  // namespace wardom::libvirt
