// The tables of a history file, and how one is opened. docs/internals/history.md explains them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "libha/features/health/protocol/messages.hpp"
#include "libha/features/health/store/database.hpp"

namespace wardom::health_store {

inline constexpr std::int64_t kSchemaVersion = 1;
inline constexpr std::int64_t kPageBytes = 4096;

// Both throw if the file is damaged, of a newer release or of another program, and then have not
// changed it.
Database open_for_reading(const std::filesystem::path& file);
// Makes the file if it is missing or empty. `check_pages`: reads all of it first.
Database open_for_writing(const std::filesystem::path& file, bool check_pages);

// The path with `ending` appended, such as "-wal".
std::filesystem::path beside(std::filesystem::path file, const char* ending);

// What is wrong with the file, and what to do.
health::Trouble trouble_of(const std::filesystem::path& file, const StoreFailure& failed);
// The same in one sentence.
std::string error_of(const std::filesystem::path& file, const StoreFailure& failed);

}  // namespace wardom::health_store
