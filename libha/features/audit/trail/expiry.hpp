// Removes segments that have not changed for [audit] keep_days. Their age is counted in the time
// that wardomd has run, in the file audit/ages, so no setting of the clock can expire anything.
// The counts are sealed, so no edit without the keys can either.
#pragma once

#include <chrono>
#include <vector>

#include "libha/core/base/result.hpp"
#include "libha/features/audit/trail/entry.hpp"
#include "libha/features/audit/trail/folder.hpp"

namespace wardom::audit {

// `elapsed`: since the last call, by a monotonic clock. The last segment of this host's own chain
// stays. Returns entries that say what was removed of this host's chains.
Result<std::vector<Entry>> expire(const Folder& trail, std::chrono::seconds elapsed,
                                  std::chrono::days keep);

}  // namespace wardom::audit
