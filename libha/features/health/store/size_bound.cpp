#include "libha/features/health/store/size_bound.hpp"

#include <algorithm>
#include <string>
#include <system_error>
#include <utility>

#include "libha/features/health/store/drive_table.hpp"
#include "libha/features/health/store/sample_tables.hpp"
#include "libha/features/health/store/schema.hpp"

namespace wardom::health_store {
namespace {

constexpr std::int64_t kMebibyte = 1024 * 1024;
constexpr std::int64_t kTransactionBytes = 2 * kMebibyte;
constexpr std::int64_t kLogIndexBytes = 64 * 1024;
// History leaves so much of its file system to others, or a fiftieth if that is less.
constexpr std::uintmax_t kLeftFreeBytes = 64 * kMebibyte;

std::int64_t bytes_of_mib(std::uint64_t mib) {
  return static_cast<std::int64_t>(std::clamp<std::uint64_t>(mib, 6, 1U << 20U)) * kMebibyte;
}

}  // namespace

SizeBound::SizeBound(Database& database, std::filesystem::path file, std::uint64_t max_mib)
    : database_(database),
      file_(std::move(file)),
      max_log_bytes_(std::min(bytes_of_mib(max_mib) / 16, 4 * kMebibyte)),
      max_pages_((bytes_of_mib(max_mib) - max_log_bytes_ - kTransactionBytes - kLogIndexBytes) /
                 kPageBytes),
      usual_pages_(max_pages_ - kTransactionBytes / kPageBytes) {
  if (database_.whole("PRAGMA page_count") > max_pages_) {
    make_room();
    for (auto free = database_.whole("PRAGMA freelist_count"); free > 0; free -= 200)
      commit([&] { database_.script("PRAGMA incremental_vacuum(200)"); });
    checkpoint();
  }
  database_.script("PRAGMA max_page_count = " + std::to_string(max_pages_));
}

void SizeBound::transaction(const std::function<void()>& write) {
  require_space();
  make_room();
  commit(write);
}

void SizeBound::expire() {
  for (const auto& tier : kTiers)
    while (has_expired_block(database_, tier)) commit([&] { forget_oldest(database_, tier); });
}

void SizeBound::checkpoint() { database_.run("PRAGMA wal_checkpoint(TRUNCATE)"); }

void SizeBound::commit(const std::function<void()>& write) {
  if (log_bytes() >= max_log_bytes_) {
    checkpoint();
    if (log_bytes() >= max_log_bytes_) throw StoreFailure(Cause::busy, "a reader holds its log");
  }
  database_.run("BEGIN IMMEDIATE");
  write();
  database_.run("COMMIT");
}

void SizeBound::require_space() {
  std::error_code error;
  const auto room = space(file_, error);
  if (!error && room.available < std::min(kLeftFreeBytes, room.capacity / 50))
    throw StoreFailure(Cause::full, "little space is left");
}

void SizeBound::make_room() {
  bool forgot = true;
  while (forgot && database_.whole("PRAGMA page_count") - database_.whole("PRAGMA freelist_count") >
                       usual_pages_)
    commit([&] { forgot = forget_something(); });
}

// Events and drives may fill half of the file. Samples go from the finest tier to the coarsest, in
// three rounds, so that a small file still has some of each.
bool SizeBound::forget_something() {
  if (database_.whole("SELECT total(bytes) FROM totals") > usual_pages_ * kPageBytes / 2 &&
      forget_entries())
    return true;
  for (const std::int64_t share : {8, 64})
    for (const auto& tier : kTiers)
      if (recorded_ms(database_, tier) > tier.kept_s * 1000 / share)
        return forget_oldest(database_, tier);
  return std::ranges::any_of(kTiers,
                             [&](const Tier& tier) { return forget_oldest(database_, tier); }) ||
         forget_entries();
}

// Of the kind that takes the most room, so that a flood of one does not push the others out.
bool SizeBound::forget_entries() {
  const auto kind = database_.text("SELECT kind FROM totals ORDER BY bytes DESC LIMIT 1");
  if (kind == "drive") return forget_drive_readings(database_);
  return database_.run(
             "DELETE FROM events WHERE seq IN (SELECT seq FROM events"
             " WHERE kind = ? AND ended_ms IS NOT NULL ORDER BY ended_ms, seq LIMIT 50)",
             kind) > 0;
}

std::int64_t SizeBound::log_bytes() const {
  std::error_code error;
  const auto bytes = file_size(beside(canonical(file_, error), "-wal"), error);
  return error ? 0 : static_cast<std::int64_t>(bytes);
}

}  // namespace wardom::health_store
