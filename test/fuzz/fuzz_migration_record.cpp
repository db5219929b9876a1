// A line of migrations.jsonl, which is also what hosts send each other of a migration.
#include <string_view>

#include "libha/core/base/check.hpp"
#include "libha/features/migration/log/migration_log.hpp"
#include "targets.hpp"

using namespace wardom::history;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  WARDOM_CHECK(recorded_text(text).size() <= kMaxRecordedTextBytes);
  const auto record = read_migration_line(text);
  if (!record) return 0;
  const auto line = migration_line(*record);
  WARDOM_CHECK(line.find('\n') == line.size() - 1);
  WARDOM_CHECK(read_migration_line(line) == record);
  return 0;
}
