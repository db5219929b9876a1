#include "libha/features/guests/hook_requests.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <optional>
#include <string>

#include "libha/core/model/guest_life.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/guests/own_entry.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

json::value hook_line(const api::HookReply& reply) { return mapping::write(reply); }

// Of a protected guest that is not this host's.
std::string whereabouts(const Sight& sight, const core::GuestView& view) {
  const auto& entry = view.entry;
  const auto host = Names(sight.config, sight.loop.member()).host_text(view.recorded_on);
  const auto is = entry.name + " is protected, and ";
  const bool off = entry.wanted == Wanted::stopped;
  if (view.owner == kNoHost)
    return is + (off ? "no host has it now" : "waits to be given a host") + "; it was last on " +
           host;
  if (holder_has_rebooted(sight, view))
    return is + "was on " + host + " before that host's reboot; it has not been given a host since";
  if (entry.phase != GuestPhase::holding) return is + "is being started on " + host;
  return is + (off ? "is off on " : "runs on ") + host;
}

std::string command_instead(const Sight& sight, const core::GuestView& view, core::HookOp op) {
  const auto& entry = view.entry;
  const auto& here = sight.self.name;
  const bool runs_elsewhere =
      view.owner != kNoHost && view.owner != sight.self.id && entry.wanted == Wanted::running;
  const bool migrates = op == core::HookOp::migrate || runs_elsewhere;
  if (entry.manager == Manager::pacemaker)
    return "Pacemaker manages it: use `pcs resource " +
           (migrates ? "move RESOURCE " + here : "enable RESOURCE") + "`";
  const auto name = unique_name(sight, view);
  auto use = migrates
                 ? "to move it here, run `wardomctl guest migrate " + name + " " + here + "`"
                 : "to start it here, run `wardomctl guest start " + name + " --on " + here + "`";
  if (op != core::HookOp::restore) return use;
  return "saved memory can be restored only on the host that has the guest; " + use +
         (migrates ? "" : ", which boots it anew");
}

json::value start_refused(const std::string& why, bool unread) {
  return hook_line({.unread = unread, .error = "wardom: " + why});
}

}  // namespace

std::string hook_refusal(const Sight& sight, GuestId guest, core::HookOp op,
                         const std::string& reason) {
  const auto& member = sight.loop.member();
  auto why = Names(sight.config, member).in_text(reason);
  const auto view = member.guest_called(to_uuid(guest));
  if (!view) return why;
  if (const auto& migration = view->entry.hand_over; migration && migration->other == sight.self.id)
    return why + "; `wardomctl migration list` shows its migration to this host";
  const bool held = view->owner == sight.self.id && !holder_has_rebooted(sight, *view);
  return (held ? why : whereabouts(sight, *view)) + "; " + command_instead(sight, *view, op);
}

void HookRequests::may_start(const Call<api::MayStart>& call) {
  asked_ = true;
  const auto& request = call.request;
  const auto& answer = call.answer;
  if (!request.guest) return answer(hook_line({.error = "may-start: `guest` is not a UUID"}));
  if (!request.op) return answer(hook_line({.error = "may-start: `op` is not known"}));
  const Question question{*request.guest, request.name, *request.op, answer};
  if (!request.images.empty()) return check_new_images(question, ImageIds::parse(request.images));
  const auto& member = core_.sight().loop.member();
  const auto& own = member.own_table().guests;
  const auto held = std::ranges::find(own, question.guest, &GuestEntry::guest);
  // Another hook may have activated a device since `prepare`.
  const auto is_due = [&] {
    return question.op == core::HookOp::start
               ? need::has_kind(held->needs, need::kSameDevice) &&
                     (held->phase == GuestPhase::holding || held->phase == GuestPhase::claimed)
               : question.op == core::HookOp::prepare && held->phase == GuestPhase::holding;
  };
  const auto* arriving = member.foreign_offer(question.guest);
  const bool holds = held != own.end() && held->holder == member.incarnation();
  if (!check_start_ || request.everywhere || (arriving == nullptr && !(holds && is_due())))
    return answer_by_records(question, request.everywhere);
  // The records come last, so that the permission is no older for this check.
  const bool arrives = arriving != nullptr;
  check_start_(arrives ? *arriving : *held, arrives,
               [this, question](const std::optional<std::string>& no) {
                 if (no) return question.answer(start_refused(*no, false));
                 answer_by_records(question, false);
               });
}

void HookRequests::answer_by_records(const Question& question, bool everywhere) {
  const auto& answer = question.answer;
  const auto start = ask_core(question);
  if (!start.allowed) return;
  const auto images = recorded_images(question);
  if (start.covered) return answer(hook_line({.ok = true, .known = true, .images = images}));
  // A final answer costs a read of every table, so the hook asks for it only where it matters.
  // "other_domains" is the key on which the hooks of earlier releases do that too.
  if (!everywhere)
    return answer(
        hook_line({.ok = true, .known = start.known, .other_domains = true, .images = images}));
  reads_.await([this, question](Result<void> read) {
    if (read && update_disks_) read = update_disks_();
    if (read) return answer_after_read(question);
    // A part of the records may be enough to refuse it for certain.
    if (ask_core(question).allowed) question.answer(start_refused(read.error().message, true));
  });
}

core::StartAnswer HookRequests::ask_core(const Question& question) {
  const auto& [guest, name, op, answer] = question;
  const auto sight = core_.sight();
  auto start = sight.loop.member().may_start(guest, name, op, sight.loop.now().at);
  if (!start.allowed)
    answer(start_refused(hook_refusal(sight, guest, op, start.reason), start.unread));
  else if (start.known)  // before libvirt can hear the answer and ask for more
    core_.tell(core::HookAllowed{guest, op});
  return start;
}

void HookRequests::answer_after_read(const Question& question) {
  const auto start = ask_core(question);
  if (!start.allowed) return;
  const auto allowed = hook_line({.ok = true, .known = start.known});
  // The other domains were read for `prepare`, which comes before each `start`.
  if (start.known || question.op == core::HookOp::start) return question.answer(allowed);
  ask_other_domains(question, {});
}

// Only at `start`, when the guest's devices are active. A record may predate the ids.
std::optional<std::string> HookRequests::recorded_images(const Question& question) const {
  const auto sight = core_.sight();
  if (sight.config.domains.size() <= 1 || question.op != core::HookOp::start) return std::nullopt;
  if (core::open_copy(sight.loop.member().own_table(), question.guest) != nullptr)
    return std::nullopt;
  const auto* entry = active_own_entry(sight.loop.member(), question.guest);
  if (entry == nullptr) return "";
  if (entry->phase == GuestPhase::claimed_incoming || !need::has_kind(entry->needs, need::kImages))
    return std::nullopt;
  return ImageIds::of(entry->needs).text();
}

// An unprotected guest has no record to which other domains could add them.
void HookRequests::check_new_images(const Question& question, const ImageIds& images) {
  if (active_own_entry(core_.sight().loop.member(), question.guest) == nullptr)
    return ask_other_domains(question, images);
  announcements_.announce(question.guest, images, [this, question, images](bool stored) {
    if (stored) return ask_other_domains(question, images);
    question.answer(start_refused(
        question.name + " has a new disk, which cannot be announced to the other domains; try " +
            "again when `wardomctl status` has no problem with the state volume",
        false));
  });
}

void HookRequests::ask_other_domains(const Question& question, ImageIds images) {
  const bool only_images = !images.ids.empty();
  core_.find_foreign_owner(
      {question.guest, std::move(images), only_images},
      [this, question](const Result<std::string>& owner) {
        if (!owner) return question.answer(start_refused(owner.error().message, true));
        if (owner.value().empty()) return question.answer(hook_line({.ok = true, .known = false}));
        announcements_.withdraw(question.guest);
        question.answer(start_refused(question.name + " " + owner.value(), false));
      });
}

}  // namespace wardom::daemon
