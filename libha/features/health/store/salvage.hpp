// What becomes of a damaged history file.
#pragma once

#include <filesystem>

#include "libha/features/health/store/database.hpp"
#include "libha/features/health/store/size_bound.hpp"

namespace wardom::health_store {

std::filesystem::path damaged_path(const std::filesystem::path& file);

// Moves the file, which is closed, to damaged_path(). An earlier one there is replaced.
void set_aside(const std::filesystem::path& file);

// Copies the drives and events that can still be read from the file that was set aside, unless
// that has been done. Throws only for the new file.
void salvage(Database& database, SizeBound& bound, const std::filesystem::path& file);

}  // namespace wardom::health_store
