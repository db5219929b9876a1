#include "libha/features/migration/log/migration_record.hpp"

#include <algorithm>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/base/json/core_values.hpp"
#include "libha/core/base/migration_id.hpp"

namespace wardom::core {

BOOST_DESCRIBE_ENUM(MigrationMethod, pre_copy, post_copy)
BOOST_DESCRIBE_ENUM(MigrationCause, command, pacemaker, maintenance, health, balance, network)

}  // namespace wardom::core

namespace wardom::history {

BOOST_DESCRIBE_ENUM(MigrationState, checking, queued, running, verifying, done, failed, cancelled,
                    unverified, interrupted, unknown)
BOOST_DESCRIBE_STRUCT(MigrationAttempt, (), (to, method, began_at, why))
BOOST_DESCRIBE_STRUCT(MigrationFigures, (),
                      (total_ms, waited_ms, pause_ms, pause_error_ms, downtime_ms, bytes, passes,
                       encrypted, verified))
BOOST_DESCRIBE_STRUCT(MigrationRecord, (),
                      (id, revision, name, guest, by, cause, reason, state, why, from, to, asked_at,
                       ended_at, figures, attempts))

static void json_keys(mapping::Keys<MigrationAttempt>& keys) {
  using A = MigrationAttempt;
  keys.may_lack()
      .tolerate_wrong_values()
      .null_if_default(&A::to, &A::why)
      .limit({.least = 0}, &A::began_at)
      .rename(&A::method, "mode")
      .rename(&A::began_at, "began_at_ms");
}

static void json_keys(mapping::Keys<MigrationFigures>& keys) {
  using F = MigrationFigures;
  keys.may_lack().tolerate_wrong_values().limit({.least = 0}, &F::total_ms, &F::waited_ms,
                                                &F::pause_ms, &F::pause_error_ms, &F::downtime_ms,
                                                &F::bytes, &F::passes);
}

static void json_keys(mapping::Keys<MigrationRecord>& keys) {
  using R = MigrationRecord;
  const auto is_done = [](const R& record) { return record.state == MigrationState::done; };
  const auto last_method = [](const R& record) {
    return record.attempts.empty() ? std::nullopt : std::optional(record.attempts.back().method);
  };
  keys.may_lack()
      .tolerate_wrong_values()
      .require(&R::id, &R::guest, &R::from, &R::asked_at)
      .null_if_default(&R::by, &R::reason, &R::why, &R::to)
      .limit({.least = 0}, &R::revision, &R::asked_at, &R::ended_at)
      .derive_before(&R::why, "done", is_done)
      .derive_before(&R::asked_at, "mode", last_method)
      .rename(&R::name, "guest")
      .rename(&R::guest, "uuid")
      .rename(&R::asked_at, "asked_at_ms")
      .rename(&R::ended_at, "ended_at_ms")
      .flatten(&R::figures);
}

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
