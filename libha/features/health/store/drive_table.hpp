// Writes and reads the drives' tables. Who writes holds a transaction.
#pragma once

#include <string>
#include <vector>

#include "libha/core/health/sample.hpp"
#include "libha/features/health/store/database.hpp"
#include "libha/features/health/store/drives.hpp"

namespace wardom::health_store {

struct DriveSighting {
  core::Part part;
  WallTime at;
  bool host_emptied{false};
};

// A disk that tells its serial number, as opposed to a block device with its statistics.
bool is_drive(const core::Part& part);

void add_sighting(Database& database, const DriveSighting& sighting);
// Removes the oldest few readings of the drive that has the most. False: there are none.
bool forget_drive_readings(Database& database);

std::vector<Drive> stored_drives(Database& database, const std::string& serial);

}  // namespace wardom::health_store
