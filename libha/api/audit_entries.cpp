#include "libha/api/audit_entries.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <string>
#include <string_view>

#include "libha/api/commands.hpp"
#include "libha/api/request_fields.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/utf8.hpp"
#include "libha/json/lookup.hpp"

namespace wardom::daemon {
namespace {

constexpr std::size_t kMaxAuditValueBytes = 200;
constexpr std::size_t kMaxAuditFields = 32;

constexpr auto kSubjectFields = std::to_array<const char*>({"guest", "host", "about"});
constexpr std::string_view kUnrecordedFields =
    "by caller do from_host one_of_all one_of_several patience_ms version";
// Of any other field only the name is recorded: it may hold a secret, as a guest's XML does.
constexpr std::string_view kRecordedFields =
    "after apart avoid balance bandwidth_mib change confirm copy_storage detach disks_on "
    "eagerness epoch for for_ms goal gone host id in_window incarnation isolation labels "
    "max_pause max_pause_ms mode now on on_crash on_io_error on_shutdown pinned post_copy "
    "prefer prepared priority replace shutdown_ms split step sync_timeout_ms timeout_ms to "
    "to_node up_when waive";

bool has_field_name(std::string_view words, std::string_view name) {
  while (!words.empty()) {
    const auto word = words.substr(0, words.find(' '));
    if (word == name) return true;
    words.remove_prefix(std::min(words.size(), word.size() + 1));
  }
  return false;
}

// The cost does not grow with the value: a refused request may be large.
std::string audit_value(const boost::json::value& value, bool in_list = false) {
  if (value.is_string()) return std::string(first_bytes(value.get_string(), kMaxAuditValueBytes));
  if (value.is_primitive()) return boost::json::serialize(value);
  if (in_list || value.is_object()) return "...";
  std::string text;
  for (const auto& one : value.get_array()) {
    if (text.size() > kMaxAuditValueBytes) return text + "...";
    if (&one != value.get_array().begin()) text += ',';
    text += audit_value(one, true);
  }
  return text;
}

// wardomctl tells who is behind sudo. That is believed only of root.
std::string audit_user(const control::Caller& caller, const boost::json::object& request) {
  const auto by = text_of(request, "by");
  const auto suffix = " as " + caller.user;
  return caller.uid == 0 && by.size() > suffix.size() && by.ends_with(suffix)
             ? by.substr(0, by.size() - suffix.size())
             : caller.user;
}

audit::Entry entry_of_call(const control::Caller& caller, const boost::json::object& request) {
  audit::Entry entry{.kind = audit::Kind::change,
                     .user = audit_user(caller, request),
                     .uid = caller.uid,
                     .role = std::string(to_text(caller.role)),
                     .action = text_of(request, "do"),
                     .result = audit::Outcome::requested};
  if (entry.action == "migration-request") entry.action = "guest-migrate";
  std::string_view subject_field;
  for (const char* field : kSubjectFields) {
    entry.subject = text_of(request, field);
    if (entry.subject.empty()) continue;
    subject_field = field;
    break;
  }
  std::size_t fields = 0;
  for (const auto& field : request) {
    const std::string_view name = field.key();
    if (++fields > kMaxAuditFields) break;
    if (name == subject_field || has_field_name(kUnrecordedFields, name) || field.value().is_null())
      continue;
    const bool recorded = has_field_name(kRecordedFields, name);
    if (!recorded && field.value() == false) continue;
    if (name == "waive" && audit_value(field.value()).empty()) continue;
    if (!entry.detail.empty()) entry.detail += ' ';
    entry.detail.append(first_bytes(name, kMaxAuditValueBytes));
    if (recorded) entry.detail.append("=").append(audit_value(field.value()));
  }
  return entry;
}

const char* step_action(core::Step step) {
  using core::Step;
  constexpr std::array kActs{Step::fence,    Step::power_off, Step::confirm_dead, Step::verdict,
                             Step::failed,   Step::parting,   Step::stays,        Step::yielded,
                             Step::unplaced, Step::given,     Step::assigned,     Step::withdrawn,
                             Step::starting, Step::timeout,   Step::aborted,      Step::refused,
                             Step::running};
  return std::ranges::find(kActs, step) == kActs.end() ? nullptr : to_text(step);
}

const char* event_action(core::Event event) {
  using core::Event;
  constexpr std::array kActs{Event::guest_shut_down, Event::guest_restarted,  Event::lock_moved,
                             Event::migration_began, Event::migration_failed, Event::migration_done,
                             Event::health_action};
  return std::ranges::find(kActs, event) == kActs.end() ? nullptr : to_text(event);
}

const char* source_action(const core::Note& note) {
  const auto& source = note.source;
  const auto says = [&](const char* words) { return note.text.find(words) != std::string::npos; };
  if (source == "operator") return says("the disarmed time is over") ? "rearm" : "order";
  if (source == "key") return "key-change";
  if (source == "guard") return "failover";
  if (source == "disk" && (says("the lease ends") || says("the lease has ended")))
    return "self-fence";
  if (source == "target" && says("its guests are ended")) return "self-fence";
  if (source == "decider" && says("speaks format level")) return "format-level";
  if (note.guest.is_zero()) return nullptr;
  if (source == "balance") return "balance";
  if (source == "health") return "health-action";
  if (source == "decider") return "assigned";
  if (source == "target" && note.severity >= core::Severity::notice) return "guest-change";
  if (source == "libvirt" && note.severity <= core::Severity::notice) return "guest-change";
  return nullptr;
}

}  // namespace

std::optional<audit::Entry> request_entry(const control::Caller& caller,
                                          const boost::json::object& request) {
  auto entry = entry_of_call(caller, request);
  // Only where the field means something: elsewhere it must not hide a change.
  const auto* dry_run = request.if_contains("dry_run");
  if (entry.action == "guest-migrate" && dry_run != nullptr && *dry_run == true)
    return std::nullopt;
  if (entry.action == "migration-tls-forward" && text_of(request, "step") == "look")
    return std::nullopt;
  return entry;
}

audit::Entry result_entry(audit::Entry request, const boost::json::value& answer) {
  if (json_lookup::value_at(answer, "/ok") == true) {
    request.result = audit::Outcome::ok;
    return request;
  }
  const bool refused = json_lookup::value_at(answer, "/exit") == kRefused;
  if (refused) request.kind = audit::Kind::refusal;
  request.result = refused ? audit::Outcome::refused : audit::Outcome::failed;
  request.error = json_lookup::text_at(answer, "/error");
  return request;
}

audit::Entry refusal_entry(const control::Refusal& refusal) {
  auto entry = entry_of_call(refusal.caller, refusal.request);
  if (find_command(entry.action) == nullptr) entry.action = "request";
  entry.kind = audit::Kind::refusal;
  entry.result = audit::Outcome::refused;
  entry.error = std::string(to_text(refusal.reason)) + ": " + refusal.error;
  entry.count = refusal.count;
  return entry;
}

std::optional<audit::Entry> note_entry(const core::Note& note) {
  using core::Step;
  const char* action = step_action(note.step);
  if (action == nullptr) action = event_action(note.event);
  if (action == nullptr && note.step == Step::none) action = source_action(note);
  if (action == nullptr) return std::nullopt;
  const bool failed = note.step == Step::refused || note.step == Step::unplaced ||
                      note.event == core::Event::migration_failed ||
                      (note.severity == core::Severity::error &&
                       (note.step == Step::power_off || note.source == "operator"));
  return audit::Entry{.action = action,
                      .detail = note.text,
                      .result = failed ? audit::Outcome::failed : audit::Outcome::ok};
}

}  // namespace wardom::daemon
