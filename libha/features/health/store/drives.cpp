#include "libha/features/health/store/drives.hpp"

#include "libha/features/health/store/drive_table.hpp"
#include "libha/features/health/store/schema.hpp"

namespace wardom::health_store {

Result<std::vector<Drive>> read_drives(const std::filesystem::path& file,
                                       const std::string& serial) {
  try {
    auto database = open_for_reading(file);
    return stored_drives(database, serial);
  } catch (const StoreFailure& failed) {
    return failure(error_of(file, failed));
  }
}

}  // namespace wardom::health_store
