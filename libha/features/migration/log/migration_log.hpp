// The newest migrations from and to this host, in memory and in a file.
//
// Each change of a record appends one line of JSON, and the last line of an id counts. A line that
// is torn, damaged or of an unknown format is skipped. A file that has grown is replaced as a
// whole. It is written by a thread of its own, so a slow or full disk never holds the caller up.
#pragma once

#include <cstddef>
#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "libha/features/migration/log/migration_record.hpp"

namespace wardom::history {

inline constexpr int kMigrationLogFormat = 1;
inline constexpr std::size_t kMaxLoggedMigrations = 1000;
inline constexpr std::size_t kMaxMigrationLogLines = 4 * kMaxLoggedMigrations;

// nullopt: the line is to be skipped.
std::optional<MigrationRecord> read_migration_line(std::string_view line);
std::string migration_line(const MigrationRecord& record);

class MigrationLog {
 public:
  explicit MigrationLog(const std::filesystem::path& file);
  ~MigrationLog();  // what waits is written

  // In the order in which they were first put.
  [[nodiscard]] const std::deque<MigrationRecord>& records() const { return records_; }
  // Valid until the next put(). nullptr: there is none.
  [[nodiscard]] const MigrationRecord* find(std::string_view id) const;
  // Ignores a revision that is not higher than the one that it has.
  void put(const MigrationRecord& record);
  // Why the last write has failed; empty: it has not.
  [[nodiscard]] std::string trouble() const;

 private:
  class Writer;

  bool remember(const MigrationRecord& record);

  std::deque<MigrationRecord> records_;
  std::size_t lines_{0};  // in the file
  bool damaged_{false};   // the file is replaced at the next change
  std::unique_ptr<Writer> writer_;
};

}  // namespace wardom::history
