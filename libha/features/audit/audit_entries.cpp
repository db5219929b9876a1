#include "libha/features/audit/audit_entries.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <string>

#include "libha/core/base/exit_codes.hpp"
#include "libha/features/audit/audit_arguments.hpp"
#include "libha/features/commands.hpp"

namespace wardom::daemon {
namespace {

// What keeps a request off the trail. It is read also of one that its command refuses as malformed.
struct AuditExemptions {
  bool dry_run{false};
  bool audited{false};
  std::string step{};
};
BOOST_DESCRIBE_STRUCT(AuditExemptions, (), (dry_run, audited, step))
void json_keys(mapping::Keys<AuditExemptions>& keys) { keys.may_lack().tolerate_wrong_values(); }

// wardomctl tells who is behind sudo. That is believed only of root.
std::string audit_user(const control::Caller& caller, const std::string& by) {
  const auto suffix = " as " + caller.user;
  return caller.uid == 0 && by.size() > suffix.size() && by.ends_with(suffix)
             ? by.substr(0, by.size() - suffix.size())
             : caller.user;
}

audit::Entry entry_of_call(const control::Caller& caller, const boost::json::object& request,
                           std::string_view self) {
  const auto envelope = api::envelope_of(request);
  audit::Entry entry{.kind = audit::Kind::change,
                     .user = audit_user(caller, envelope.by),
                     .uid = caller.uid,
                     .role = std::string(to_text(caller.role)),
                     .action = envelope.do_,
                     .result = audit::Outcome::requested};
  if (entry.action == "migration-request") entry.action = "guest-migrate";
  entry.subject = audit_subject(entry.action, request, self);
  entry.detail = audit_detail(entry.action, request);
  return entry;
}

const char* step_action(core::Step step) {
  using core::Step;
  constexpr std::array kActs{
      Step::fence,    Step::power_off, Step::confirm_dead,  Step::verdict,
      Step::failed,   Step::parting,   Step::stays,         Step::yielded,
      Step::unplaced, Step::given,     Step::assigned,      Step::withdrawn,
      Step::starting, Step::timeout,   Step::aborted,       Step::refused,
      Step::running,  Step::unfenced,  Step::storage_fence, Step::storage_fenced};
  return !std::ranges::contains(kActs, step) ? nullptr : to_text(step);
}

const char* event_action(core::Event event) {
  using core::Event;
  constexpr std::array kActs{Event::guest_shut_down, Event::guest_restarted,  Event::lock_moved,
                             Event::migration_began, Event::migration_failed, Event::migration_done,
                             Event::health_action};
  return !std::ranges::contains(kActs, event) ? nullptr : to_text(event);
}

const char* source_action(const core::Note& note) {
  const auto& source = note.source;
  if (note.topic == core::NoteTopic::rearm) return "rearm";
  if (note.topic == core::NoteTopic::self_fence) return "self-fence";
  if (note.topic == core::NoteTopic::format_upgrade) return "format-level";
  if (source == "operator") return "order";
  if (source == "key") return "key-change";
  if (source == "guard") return "failover";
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
                                          const boost::json::object& request,
                                          std::string_view self) {
  auto entry = entry_of_call(caller, request, self);
  const auto asked = mapping::read<AuditExemptions>(request).value();
  // Only where the field means something: elsewhere it must not hide a change.
  if (entry.action == "guest-migrate" && asked.dry_run) return std::nullopt;
  // `migration tls-setup` records itself once, with the error of a step that fails.
  const bool in_setup = caller.role == control::Role::root && asked.audited;
  if (entry.action == "migration-tls-forward" && (in_setup || asked.step == "look"))
    return std::nullopt;
  return entry;
}

audit::Entry result_entry(audit::Entry request, const boost::json::value& answer) {
  if (api::result_in(answer) != nullptr) {
    request.result = audit::Outcome::ok;
    if (request.action == "key-rotate" || request.action == "key-give-up")
      request.detail.append(request.detail.empty() ? "" : " ")
          .append("(it has begun; key-change entries tell how it ends)");
    return request;
  }
  const auto failed = api::error_in(answer);
  const bool refused = failed.exit == kRefused;
  if (refused) request.kind = audit::Kind::refusal;
  request.result = refused ? audit::Outcome::refused : audit::Outcome::failed;
  request.error = failed.error;
  return request;
}

audit::Entry refusal_entry(const control::Refusal& refusal, std::string_view self) {
  auto entry = entry_of_call(refusal.caller, refusal.request, self);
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
