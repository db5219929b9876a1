// Takes over the lines of a file that wardomd appends to, moves away or replaces. How far it has
// got is stored with the lines. A file that is not as it was left is read again from its
// beginning, and lines that are known add nothing.
#pragma once

#include <cstddef>
#include <filesystem>

#include "libha/core/base/time.hpp"
#include "libha/features/health/store/database.hpp"
#include "libha/features/health/store/size_bound.hpp"

namespace wardom::health_store {

// A longer line is kept in pieces, as unreadable.
inline constexpr std::size_t kMaxFollowedLineBytes = std::size_t{64} * 1024;

// `closed`: nothing is appended any more, so a last line without its end is all there will be.
// Takes a bounded number of lines, and returns whether more wait. A missing file has none.
bool follow_file(Database& database, SizeBound& bound, const std::filesystem::path& file,
                 bool closed, WallTime now);

}  // namespace wardom::health_store
