// What a job's spec changes of the way and the policy that wardom.toml gives it, and what it says
// of disks. Pure.
#pragma once

#include <string>
#include <vector>

#include "libha/adapters/libvirt/migration_plan.hpp"
#include "libha/core/model/migration.hpp"

namespace wardom::libvirt {

MigrationWay overridden(MigrationWay way, const core::MigrationOverrides& overrides);
core::MigrationPolicy overridden(core::MigrationPolicy policy,
                                 const core::MigrationOverrides& overrides);

// With encryption, libvirt's own calls stay as private as wardom.toml has them.
bool weakens_encryption(const MigrationWay& configured, const core::MigrationOverrides& overrides);

// Why the running guest's disks are not these images any more; empty: they are. Another disk under
// the same target name may be shared, and its copy onto itself would destroy it.
std::string images_changed(const std::string& running_xml, const std::vector<DiskImage>& images);

}  // namespace wardom::libvirt
