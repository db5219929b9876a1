#include "libha/features/guests/hook_requests.hpp"

#include <boost/json.hpp>
#include <optional>
#include <string>

#include "libha/base/json/fields.hpp"
#include "libha/features/guests/guest_names.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;

std::optional<core::HookOp> hook_op(const std::string& word) {
  using core::HookOp;
  if (word == "migrate") return HookOp::migrate;
  if (word == "restore") return HookOp::restore;
  if (word == "prepare") return HookOp::prepare;
  if (word == "start") return HookOp::start;
  return std::nullopt;
}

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

}  // namespace

std::string hook_refusal(const Sight& sight, GuestId guest, core::HookOp op,
                         const std::string& reason) {
  const auto& member = sight.loop.member();
  auto why = Names(sight.config, member).in_text(reason);
  const auto view = member.guest_called(to_uuid(guest));
  if (!view) return why;
  const bool held = view->owner == sight.self.id && !holder_has_rebooted(sight, *view);
  return (held ? why : whereabouts(sight, *view)) + "; " + command_instead(sight, *view, op);
}

void HookRequests::may_start(const json::object& request, const control::Answer& answer) {
  asked_ = true;
  const auto bits = parse_bits(text_of(request, "guest"));
  if (!bits)
    return answer(json::object{{"ok", false}, {"error", "may-start: `guest` is not a UUID"}});
  const auto sight = core_.sight();
  const auto name = text_of(request, "name");
  const auto& member = sight.loop.member();
  const auto op = hook_op(text_of(request, "op"));
  if (!op) return answer(json::object{{"ok", false}, {"error", "may-start: `op` is not known"}});
  const GuestId guest{*bits};
  const auto allowed = member.may_start(guest, name, *op, sight.loop.now().at);
  if (!allowed.allowed)
    return answer(
        json::object{{"ok", false},
                     {"unread", allowed.unread},
                     {"error", "wardom: " + hook_refusal(sight, guest, *op, allowed.reason)}});
  // Before libvirt can hear the answer and ask for more.
  if (allowed.known) core_.tell(core::HookAllowed{guest, *op});
  if (allowed.known || !core_.has_other_domains())
    return answer(json::object{{"ok", true}, {"known", allowed.known}});
  // That costs a read of every table, so the hook asks for it only where it matters.
  if (!request.contains("everywhere"))
    return answer(json::object{{"ok", true}, {"known", false}, {"other_domains", true}});
  core_.find_foreign_owner(guest, [answer, name](const Result<std::string>& owner) {
    if (owner && owner.value().empty()) return answer(json::object{{"ok", true}, {"known", false}});
    answer(json::object{
        {"ok", false},
        {"unread", !owner},
        {"error", "wardom: " + (owner ? name + " " + owner.value() : owner.error().message)}});
  });
}

}  // namespace wardom::daemon
