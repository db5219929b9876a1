// Keeps a history file and its write-ahead log within their size. Every write goes through here.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>

#include "libha/features/health/store/database.hpp"

namespace wardom::health_store {

class SizeBound {
 public:
  // Shrinks a file that is larger.
  SizeBound(Database& database, std::filesystem::path file, std::uint64_t max_mib);

  // Makes room, and commits what `write` does, which must change less than 2 MiB of pages. If it
  // throws, the database is to be closed.
  void transaction(const std::function<void()>& write);
  // Forgets the samples that have been kept for their time.
  void expire();
  // Moves the log into the file and syncs that, unless a reader is in the way.
  void checkpoint();

 private:
  void commit(const std::function<void()>& write);
  void require_space();
  void make_room();
  bool forget_something();
  bool forget_entries();
  [[nodiscard]] std::int64_t log_bytes() const;

  Database& database_;
  std::filesystem::path file_;
  std::int64_t max_log_bytes_;  // a transaction begins only below this
  std::int64_t max_pages_;      // SQLite refuses more
  std::int64_t usual_pages_;    // a transaction begins only below this
};

}  // namespace wardom::health_store
