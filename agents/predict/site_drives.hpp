// What a site's history says of its hard disks' lives and ends.
#pragma once

#include <vector>

#include "agents/predict/drive_history.hpp"
#include "libha/features/health/store/drives.hpp"

namespace wardom::predict {

// Drops the readings between changes, which are most, so that many hosts' drives fit into memory.
void thin_readings(health_store::Drive& drive);

// `recorded` may come from several hosts, and hold a drive more than once. A drive has failed when
// it said so and never took that back, or when it vanished within 30 days of new damage. The 30
// days before any other removal, and before and while its host was emptied, are disregarded. Drives
// of another kind than the model's, and those that never worked, are left out.
std::vector<DriveHistory> site_histories(std::vector<health_store::Drive> recorded);

}  // namespace wardom::predict
