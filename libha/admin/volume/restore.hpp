// Puts back what a rollback or a wipe has taken from the volume, from the copies that this host's
// keeper has (decision 0040). Hosts that run rewrite their own cells; this writes those of the
// others, and the superblocks.
#pragma once

#include <string>
#include <vector>

#include "libha/admin/volume/audit_log.hpp"
#include "libha/admin/volume/outcome.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::volume_admin {

struct RestoreRequest {
  std::string path;
  std::string run_dir;  // the keeper's
  bool force{false};    // also over a file system or partition table, or in another place
};

struct RestoreResult {
  bool superblocks{false};
  std::vector<Cell> cells;
  RepairEntry audit_entry;
};

Outcome<RestoreResult> restore_volume(const RestoreRequest& request, const AuditLog& audit,
                                      const Progress& progress);

}  // namespace wardom::volume_admin
