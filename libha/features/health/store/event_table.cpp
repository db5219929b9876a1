#include "libha/features/health/store/event_table.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <set>
#include <utility>

#include "libha/core/base/ids.hpp"
#include "libha/core/base/step.hpp"
#include "libha/features/health/query/query.hpp"
#include "libha/features/health/store/stored_text.hpp"

namespace wardom::health_store {
namespace {

namespace json = boost::json;
using health_query::field_at;
using health_query::text_at;
using health_query::whole_at;

constexpr std::size_t kMaxRecordDepth = 16;

Event own_event(const char* kind, const json::object& record, WallTime at) {
  Event event{.kind = kind, .at_ms = at.ms, .body = json::serialize(record)};
  event.id = digest_of(kind + std::to_string(at.ms) + event.body);
  return event;
}

std::string uuid_at(const json::value& record, const char* key) {
  const auto bits = parse_bits(text_at(record, key));
  return bits && !GuestId{*bits}.is_zero() ? to_uuid(*bits) : std::string();
}

bool has_time(const json::value& record, const char* key) {
  return field_at(record, key).is_int64() && whole_at(record, key) >= 0;
}

std::string migration_text(const json::value& record) {
  const auto to = text_at(record, "to");
  const auto why = text_at(record, "why");
  auto text = text_at(record, "guest") + " from " + text_at(record, "from") +
              (to.empty() ? "" : " to " + to) + " (" + text_at(record, "cause") +
              "): " + text_at(record, "state");
  if (field_at(record, "pause_ms").is_int64())
    text += ", paused for " + std::to_string(whole_at(record, "pause_ms")) + " ms";
  return why.empty() ? text : text + ": " + why;
}

}  // namespace

Event fault_event(const std::string& source, const core::FaultEvent& fault, WallTime at) {
  auto event = own_event("fault",
                         {{"source", stored_name(source)},
                          {"component", core::to_text(fault.component)},
                          {"part", stored_name(fault.part)},
                          {"old", fault.old},
                          {"what", stored_text(fault.text)}},
                         at);
  if (!fault.id.empty()) event.id = digest_of(source + '\n' + fault.id + '\n' + fault.text);
  return event;
}

Event action_event(const std::string& what, WallTime at) {
  return own_event("action", {{"what", stored_text(what)}}, at);
}

Event finding_event(const core::Finding& finding, WallTime at) {
  json::object record{{"component", core::to_text(finding.component)},
                      {"part", stored_name(finding.part)},
                      {"rule", stored_name(finding.rule)},
                      {"calls_for", core::to_text(finding.calls_for)}};
  const auto ref = std::to_string(digest_of(json::serialize(record)));
  record["basis"] = core::to_text(finding.basis);
  record["what"] = stored_text(finding.what);
  if (finding.risk && *finding.risk >= 0 && *finding.risk <= 1) record["risk"] = *finding.risk;
  if (finding.within) record["within_s"] = whole_ms(*finding.within) / 1000;
  auto event = own_event("finding", record, at);
  event.ref = ref;
  return event;
}

Event line_event(std::string_view line, WallTime now) {
  Event event{
      .id = digest_of(line), .kind = "unreadable", .at_ms = now.ms, .body = std::string(line)};
  const auto record = record_of(line);
  if (const auto recovery = parse_bits(text_at(record, "recovery"));
      recovery && has_time(record, "at_ms")) {
    const bool of_host = RecoveryId{*recovery}.is_zero();
    event.kind = of_host ? "event" : "recovery";
    event.at_ms = whole_at(record, "at_ms");
    event.host = whole_at(record, "host");
    event.guest = uuid_at(record, "guest");
    if (!of_host) event.ref = to_hex(*recovery);
  } else if (!text_at(record, "id").empty() && has_time(record, "asked_at_ms")) {
    event.kind = "migration";
    event.at_ms = whole_at(record, "asked_at_ms");
    event.guest = uuid_at(record, "uuid");
    event.ref = stored_name(text_at(record, "id"));
    event.revision = whole_at(record, "revision");
  }
  return event;
}

// Only a finding lasts, so only its `ended_ms` is ever null.
void add_event(Database& database, const Event& event) {
  database.run(
      "INSERT INTO events VALUES(NULL, ?1, ?2, ?3, iif(?2 = 'finding', NULL, 0), ?4, ?5, ?6, ?7,"
      " ?8) ON CONFLICT(id) DO NOTHING",
      event.id, event.kind, event.at_ms, event.host, event.guest, event.ref, event.revision,
      event.body);
}

void set_open_findings(Database& database, const std::vector<Event>& findings, WallTime at) {
  std::set<std::string> open;
  for (auto rows =
           database.select("SELECT ref FROM events WHERE kind = 'finding' AND ended_ms IS NULL");
       rows.next();)
    open.insert(rows.text(0));
  for (const auto& ref : open)
    if (std::ranges::find(findings, ref, &Event::ref) == findings.end())
      database.run(
          "UPDATE events SET ended_ms = max(at_ms, ?)"
          " WHERE kind = 'finding' AND ended_ms IS NULL AND ref = ?",
          at.ms, ref);
  for (const auto& finding : findings)
    if (open.insert(finding.ref).second) add_event(database, finding);
}

json::value record_of(std::string_view body) {
  json::parse_options options;
  options.max_depth = kMaxRecordDepth;
  boost::system::error_code error;
  auto record = json::parse(body, error, {}, options);
  return error ? json::value() : std::move(record);
}

std::string event_text(std::string_view kind, const json::value& record) {
  if (kind == "migration") return stored_text(migration_text(record));
  if (kind == "recovery" && core::names_proof(text_at(record, "step")))
    return stored_text("host " + std::to_string(whole_at(record, "host")) + ": " +
                       text_at(record, "text"));
  if (kind == "recovery" || kind == "event") return stored_text(text_at(record, "text"));
  auto what = text_at(record, "what");
  if (kind == "finding") what = text_at(record, "calls_for") + ": " + what;
  if (kind == "fault" && field_at(record, "old") == true) what += " (logged at an earlier time)";
  return stored_text(what);
}

}  // namespace wardom::health_store
