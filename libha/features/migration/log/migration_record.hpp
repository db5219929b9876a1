// A migration's record within its bounds, as it is stored and taken from other hosts.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "libha/api/migration_record.hpp"

namespace wardom::history {

// Of a record's attempts the newest are kept, and of a text its beginning.
inline constexpr std::size_t kMaxRecordedAttempts = 12;
inline constexpr std::size_t kMaxRecordedTextBytes = 600;

const char* to_text(MigrationState state);
const char* to_text(core::MigrationMethod method);
const char* to_text(core::MigrationCause cause);

// Valid UTF-8 of at most kMaxRecordedTextBytes.
std::string recorded_text(std::string_view text);

boost::json::object to_json(const MigrationRecord& record);
// nullopt: it is no record. Keys that a later release has added are ignored.
std::optional<MigrationRecord> read_migration_record(const boost::json::value& value);

}  // namespace wardom::history
