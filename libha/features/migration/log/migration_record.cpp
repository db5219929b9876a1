#include "libha/features/migration/log/migration_record.hpp"

#include <algorithm>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/core/base/migration_id.hpp"

namespace wardom::history {

const char* to_text(MigrationState state) { return mapping::word_of(state).c_str(); }
const char* to_text(core::MigrationMethod method) { return mapping::word_of(method).c_str(); }
const char* to_text(core::MigrationCause cause) { return mapping::word_of(cause).c_str(); }

std::string recorded_text(std::string_view text) {
  auto kept = input::is_utf8(text) ? std::string(text) : input::latin1_to_utf8(text);
  if (kept.size() > kMaxRecordedTextBytes) kept.resize(kMaxRecordedTextBytes);
  while (!input::is_utf8(kept)) kept.pop_back();
  std::ranges::replace_if(kept, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return kept;
}

boost::json::object to_json(const MigrationRecord& record) { return mapping::write_object(record); }

std::optional<MigrationRecord> read_migration_record(const boost::json::value& value) {
  auto read = mapping::read(value, MigrationRecord{.id = "", .state = MigrationState::unknown});
  if (!read || !is_migration_id(read.value().id) || read.value().from.empty()) return std::nullopt;
  auto record = std::move(read).value();
  record.attempts.resize(std::min(record.attempts.size(), kMaxRecordedAttempts));
  for (auto* text :
       {&record.name, &record.by, &record.from, &record.to, &record.why, &record.reason})
    *text = recorded_text(*text);
  for (auto& attempt : record.attempts)
    for (auto* text : {&attempt.to, &attempt.why}) *text = recorded_text(*text);
  return record;
}

}  // namespace wardom::history
