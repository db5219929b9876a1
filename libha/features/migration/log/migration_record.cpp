#include "libha/features/migration/log/migration_record.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <utility>

#include "libha/base/input/text.hpp"
#include "libha/core/base/migration_id.hpp"

namespace wardom::history {
namespace {

namespace json = boost::json;

// In the order of their enumerations.
constexpr std::array kMigrationStates{"checking",    "queued", "running",   "verifying",
                                      "done",        "failed", "cancelled", "unverified",
                                      "interrupted", "unknown"};
constexpr std::array kMigrationMethods{"pre-copy", "post-copy"};
constexpr std::array kMigrationCauses{"command", "pacemaker", "maintenance",
                                      "health",  "balance",   "network"};

constexpr auto kCountedFigures =
    std::to_array<std::pair<const char*, std::optional<std::int64_t> MigrationFigures::*>>(
        {{"total_ms", &MigrationFigures::total_ms},
         {"waited_ms", &MigrationFigures::waited_ms},
         {"pause_ms", &MigrationFigures::pause_ms},
         {"pause_error_ms", &MigrationFigures::pause_error_ms},
         {"downtime_ms", &MigrationFigures::downtime_ms},
         {"bytes", &MigrationFigures::bytes},
         {"passes", &MigrationFigures::passes}});

json::value text_or_null(const std::string& text) {
  return text.empty() ? json::value() : json::value(text);
}

template <class T>
json::value value_or_null(const std::optional<T>& value) {
  return value ? json::value(*value) : json::value();
}

// A field that is missing, or of another type, is unknown.
class RecordFields {
 public:
  explicit RecordFields(const json::value& value) : fields_(value.if_object()) {}

  [[nodiscard]] const json::value& at(const char* key) const {
    static const json::value kNull;
    const auto* value = fields_ == nullptr ? nullptr : fields_->if_contains(key);
    return value == nullptr ? kNull : *value;
  }
  [[nodiscard]] std::string text(const char* key) const {
    return at(key).is_string() ? recorded_text(at(key).get_string()) : std::string();
  }
  [[nodiscard]] std::optional<std::int64_t> count(const char* key) const {
    const auto* number = at(key).if_int64();
    return number != nullptr && *number >= 0 ? std::optional(*number) : std::nullopt;
  }
  [[nodiscard]] std::optional<bool> flag(const char* key) const {
    return at(key).is_bool() ? std::optional(at(key).get_bool()) : std::nullopt;
  }
  template <class Enum, std::size_t N>
  [[nodiscard]] Enum word(const char* key, const std::array<const char*, N>& words,
                          Enum otherwise) const {
    const auto found = std::find(words.begin(), words.end(), text(key));
    return found == words.end() ? otherwise : static_cast<Enum>(found - words.begin());
  }

 private:
  const json::object* fields_;
};

std::vector<MigrationAttempt> read_attempts(const json::value& list) {
  std::vector<MigrationAttempt> attempts;
  if (!list.is_array()) return attempts;
  for (const auto& one : list.get_array()) {
    if (attempts.size() == kMaxRecordedAttempts) break;
    const RecordFields fields(one);
    attempts.push_back({fields.text("to"),
                        fields.word("mode", kMigrationMethods, core::MigrationMethod::pre_copy),
                        WallTime{fields.count("began_at_ms").value_or(0)}, fields.text("why")});
  }
  return attempts;
}

}  // namespace

const char* to_text(MigrationState state) {
  return kMigrationStates.at(static_cast<std::size_t>(state));
}

const char* to_text(core::MigrationMethod method) {
  return kMigrationMethods.at(static_cast<std::size_t>(method));
}

const char* to_text(core::MigrationCause cause) {
  return kMigrationCauses.at(static_cast<std::size_t>(cause));
}

std::string recorded_text(std::string_view text) {
  auto kept = input::is_utf8(text) ? std::string(text) : input::latin1_to_utf8(text);
  if (kept.size() > kMaxRecordedTextBytes) kept.resize(kMaxRecordedTextBytes);
  while (!input::is_utf8(kept)) kept.pop_back();
  std::ranges::replace_if(kept, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return kept;
}

json::object to_json(const MigrationRecord& record) {
  json::array attempts;
  for (const auto& one : record.attempts)
    attempts.push_back(json::object{{"to", text_or_null(one.to)},
                                    {"mode", to_text(one.method)},
                                    {"began_at_ms", one.began_at.ms},
                                    {"why", text_or_null(one.why)}});
  json::object fields{
      {"id", record.id},
      {"revision", record.revision},
      {"guest", record.name},
      {"uuid", to_uuid(record.guest)},
      {"by", text_or_null(record.by)},
      {"cause", to_text(record.cause)},
      {"reason", text_or_null(record.reason)},
      {"state", to_text(record.state)},
      {"done", record.state == MigrationState::done},
      {"why", text_or_null(record.why)},
      {"from", record.from},
      {"to", text_or_null(record.to)},
      {"mode", text_or_null(attempts.empty() ? "" : to_text(record.attempts.back().method))},
      {"asked_at_ms", record.asked_at.ms},
      {"ended_at_ms", record.ended_at ? json::value(record.ended_at->ms) : json::value()}};
  for (const auto& [key, figure] : kCountedFigures)
    fields[key] = value_or_null(record.figures.*figure);
  fields["encrypted"] = value_or_null(record.figures.encrypted);
  fields["verified"] = value_or_null(record.figures.verified);
  fields["attempts"] = std::move(attempts);
  return fields;
}

std::optional<MigrationRecord> read_migration_record(const json::value& value) {
  const RecordFields fields(value);
  const auto guest = parse_bits(fields.text("uuid"));
  const auto asked_at = fields.count("asked_at_ms");
  if (!is_migration_id(fields.text("id")) || !guest || !asked_at || fields.text("from").empty())
    return std::nullopt;
  MigrationRecord record{
      .id = fields.text("id"),
      .revision = fields.count("revision").value_or(0),
      .guest = GuestId{*guest},
      .name = fields.text("guest"),
      .by = fields.text("by"),
      .cause = fields.word("cause", kMigrationCauses, core::MigrationCause::command),
      .from = fields.text("from"),
      .to = fields.text("to"),
      .state = fields.word("state", kMigrationStates, MigrationState::unknown),
      .why = fields.text("why"),
      .asked_at = WallTime{*asked_at},
      .attempts = read_attempts(fields.at("attempts")),
      .reason = fields.text("reason")};
  if (const auto ended_at = fields.count("ended_at_ms")) record.ended_at = WallTime{*ended_at};
  for (const auto& [key, figure] : kCountedFigures) record.figures.*figure = fields.count(key);
  record.figures.encrypted = fields.flag("encrypted");
  record.figures.verified = fields.flag("verified");
  return record;
}

}  // namespace wardom::history
