// What has happened: findings, faults, actions, and the lines of wardomd's files. Who writes holds
// a transaction.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libha/core/health/sample.hpp"
#include "libha/core/model/health.hpp"
#include "libha/features/health/store/database.hpp"

namespace wardom::health_store {

struct Event {
  std::int64_t id{0};  // an event with the id of a stored one is a repetition
  // "finding", "fault", "action", "recovery", "event", "migration" or "unreadable"
  std::string kind{};
  std::int64_t at_ms{0};
  std::int64_t host{0};      // of a recovery's step or a host's event: whom it is about
  std::string guest{};       // a UUID
  std::string ref{};         // the recovery's id, the migration's id, or what makes a finding
  std::int64_t revision{0};  // of a migration's record
  std::string body{};        // JSON; a line of wardomd as it was written
};

Event fault_event(const std::string& source, const core::FaultEvent& fault, WallTime at);
Event action_event(const std::string& what, WallTime at);
// Equal in their `ref` if they are the same finding, and as grave.
Event finding_event(const core::Finding& finding, WallTime at);
// A line of recoveries.jsonl or migrations.jsonl. What is neither is "unreadable", at `now`.
Event line_event(std::string_view line, WallTime now);

void add_event(Database& database, const Event& event);
// Begins the findings that are new, and ends those that are not among them.
void set_open_findings(Database& database, const std::vector<Event>& findings, WallTime at);

// Null if the body is no JSON, or nested too deeply to be passed on.
boost::json::value record_of(std::string_view body);

// What is read of a record of any kind and release. What is missing or wrong keeps its default.
struct RecordFacts {
  // Of a recovery's step, or a host's event.
  std::string recovery, guest, step, text;
  std::int64_t at_ms{-1}, host{0};
  // Of a migration, whose `guest` is a name.
  std::string id, uuid, from, to, cause, state, why;
  std::int64_t asked_at_ms{-1}, revision{0};
  std::optional<std::int64_t> pause_ms;
  // Of a finding, a fault or an action.
  std::string what, calls_for;
  bool old{false};
};
RecordFacts facts_in(const boost::json::value& record);
// One sentence about an event of that kind.
std::string event_text(std::string_view kind, const boost::json::value& record);

}  // namespace wardom::health_store
