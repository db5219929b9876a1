// Storage fences, and what hosts publish for them, as they stand in decisions and host tables from
// format level 3 on.
#pragma once

#include "libha/core/model/storage_fence.hpp"
#include "libha/wire/bytes.hpp"

namespace wardom::wire {

// Bytes of one at least.
inline constexpr std::size_t kFenceLeast = 2 + 8 + 1 + 24 + 8 + 16 + 2;

[[nodiscard]] bool fits(const std::vector<StoreKeys>& stores);

void write(Writer& out, const StoreAccess& access);
StoreAccess read_access(Reader& in);

void write(Writer& out, const StorageFence& fence);
StorageFence read_fence(Reader& in);

}  // namespace wardom::wire
