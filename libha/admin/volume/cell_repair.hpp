// Rewrites the damaged extents of a cell whose owner is proved dead or is not in the configuration,
// or a damaged superblock. Every block has a single writer, so prepare() makes sure that the owner
// is gone. The caller has the plan confirmed, and then calls apply().
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "libha/admin/volume/audit_log.hpp"
#include "libha/admin/volume/outcome.hpp"
#include "libha/admin/volume/repair_plan.hpp"

namespace wardom::volume_admin {

struct RepairRequest {
  std::string path;  // of the volume
  Region region{Region::slot};
  std::optional<Cell> cell;  // nullopt: the operator has not named a single one
  HostId owner;              // not for the superblock
  std::string config_path;
  // A host's state according to the local wardomd, such as "alive"; empty: unknown.
  std::function<Result<std::string>(HostId)> observed_state;
};

class CellRepair {
 public:
  // Writes nothing. Watches the owner's slot for some seconds.
  static Outcome<CellRepair> prepare(disk::VolumeFile volume, const RepairRequest& request,
                                     const Progress& progress);

  const std::string& name() const { return name_; }  // "table of host 3"
  const Extents& extents() const { return extents_; }
  const std::string& justification() const { return justification_; }
  const RepairPlan& plan() const { return plan_; }

  // Refused if the cell or the volume's state has changed since. Returns the audit entry.
  Outcome<RepairEntry> apply(const AuditLog& audit, const Progress& progress) const;

 private:
  CellRepair(std::string path, disk::VolumeFile volume, Extents extents, RepairPlan plan,
             std::string justification);
  Result<void> write_extent(wire::Twin twin) const;

  std::string path_;
  disk::VolumeFile volume_;
  Extents extents_;  // as prepare() read them
  RepairPlan plan_;
  std::string justification_;
  std::string name_;
};

}  // namespace wardom::volume_admin
