#include "libha/features/health/store/event_table.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <set>
#include <utility>

#include "libha/api/health.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/core/base/step.hpp"
#include "libha/features/health/store/stored_text.hpp"

namespace wardom::health_store {

BOOST_DESCRIBE_STRUCT(RecordFacts, (),
                      (recovery, guest, step, text, at_ms, host, id, uuid, from, to, cause, state,
                       why, asked_at_ms, revision, pause_ms, what, calls_for, old))
static void json_keys(mapping::Keys<RecordFacts>& keys) { keys.may_lack().tolerate_wrong_values(); }

namespace {

namespace json = boost::json;

constexpr std::size_t kMaxRecordDepth = 16;

// Stored ids are digests of these records, so the order of their keys must stay.
struct FaultRecord {
  std::string source;
  core::Component component;
  std::string part;
  bool old;
  std::string what;
};
BOOST_DESCRIBE_STRUCT(FaultRecord, (), (source, component, part, old, what))

struct ActionRecord {
  std::string what;
};
BOOST_DESCRIBE_STRUCT(ActionRecord, (), (what))

struct FindingIdentity {
  core::Component component;
  std::string part;
  std::string rule;
  core::HealthState calls_for;
};
BOOST_DESCRIBE_STRUCT(FindingIdentity, (), (component, part, rule, calls_for))

struct FindingRecord {
  FindingIdentity identity;
  core::Basis basis;
  std::string what;
  std::optional<double> risk{};
  std::optional<std::int64_t> within_s{};
};
BOOST_DESCRIBE_STRUCT(FindingRecord, (), (identity, basis, what, risk, within_s))
void json_keys(mapping::Keys<FindingRecord>& keys) {
  keys.omit_default(&FindingRecord::risk, &FindingRecord::within_s)
      .flatten(&FindingRecord::identity);
}

Event own_event(const char* kind, const json::value& record, WallTime at) {
  Event event{.kind = kind, .at_ms = at.ms, .body = json::serialize(record)};
  event.id = digest_of(kind + std::to_string(at.ms) + event.body);
  return event;
}

std::string guest_uuid(const std::string& text) {
  const auto bits = parse_bits(text);
  return bits && !GuestId{*bits}.is_zero() ? to_uuid(*bits) : std::string();
}

std::string migration_text(const RecordFacts& record) {
  auto text = record.guest + " from " + record.from +
              (record.to.empty() ? "" : " to " + record.to) + " (" + record.cause +
              "): " + record.state;
  if (record.pause_ms) text += ", paused for " + std::to_string(*record.pause_ms) + " ms";
  return record.why.empty() ? text : text + ": " + record.why;
}

}  // namespace

Event fault_event(const std::string& source, const core::FaultEvent& fault, WallTime at) {
  const FaultRecord record{stored_name(source), fault.component, stored_name(fault.part), fault.old,
                           stored_text(fault.text)};
  auto event = own_event("fault", mapping::write(record), at);
  if (!fault.id.empty()) event.id = digest_of(source + '\n' + fault.id + '\n' + fault.text);
  return event;
}

Event action_event(const std::string& what, WallTime at) {
  return own_event("action", mapping::write(ActionRecord{stored_text(what)}), at);
}

Event finding_event(const core::Finding& finding, WallTime at) {
  const FindingIdentity identity{finding.component, stored_name(finding.part),
                                 stored_name(finding.rule), finding.calls_for};
  FindingRecord record{identity, finding.basis, stored_text(finding.what)};
  if (finding.risk && *finding.risk >= 0 && *finding.risk <= 1) record.risk = finding.risk;
  if (finding.within) record.within_s = whole_ms(*finding.within) / 1000;
  auto event = own_event("finding", mapping::write(record), at);
  event.ref = std::to_string(digest_of(json::serialize(mapping::write(identity))));
  return event;
}

Event line_event(std::string_view line, WallTime now) {
  Event event{
      .id = digest_of(line), .kind = "unreadable", .at_ms = now.ms, .body = std::string(line)};
  const auto record = facts_in(record_of(line));
  if (const auto recovery = parse_bits(record.recovery); recovery && record.at_ms >= 0) {
    const bool of_host = RecoveryId{*recovery}.is_zero();
    event.kind = of_host ? "event" : "recovery";
    event.at_ms = record.at_ms;
    event.host = record.host;
    event.guest = guest_uuid(record.guest);
    if (!of_host) event.ref = to_hex(*recovery);
  } else if (!record.id.empty() && record.asked_at_ms >= 0) {
    event.kind = "migration";
    event.at_ms = record.asked_at_ms;
    event.guest = guest_uuid(record.uuid);
    event.ref = stored_name(record.id);
    event.revision = record.revision;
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
    if (!std::ranges::contains(findings, ref, &Event::ref))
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

RecordFacts facts_in(const json::value& record) {
  return mapping::if_read(mapping::read<RecordFacts>(record)).value_or(RecordFacts{});
}

std::string event_text(std::string_view kind, const json::value& record) {
  const auto facts = facts_in(record);
  if (kind == "migration") return stored_text(migration_text(facts));
  if (kind == "recovery" && core::names_proof(facts.step))
    return stored_text("host " + std::to_string(facts.host) + ": " + facts.text);
  if (kind == "recovery" || kind == "event") return stored_text(facts.text);
  auto what = facts.what;
  if (kind == "finding") what = facts.calls_for + ": " + what;
  if (kind == "fault" && facts.old) what += " (logged at an earlier time)";
  return stored_text(what);
}

}  // namespace wardom::health_store
