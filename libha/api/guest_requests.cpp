#include "libha/api/guest_requests.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <string>
#include <utility>

#include "libha/api/request_fields.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/local_formats.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;
using control::reply_with;

control::Answer with_warning(control::Answer answer, std::string warning) {
  return [answer = std::move(answer), warning = std::move(warning)](json::value reply) {
    if (auto* result = reply.as_object().if_contains("result");
        result != nullptr && result->is_object())
      result->get_object()["warning"] = warning;
    answer(std::move(reply));
  };
}

}  // namespace

// What cannot succeed is refused before anything is done to the guest.
void GuestRequests::migrate(const json::object& request, const control::Answer& answer) {
  const auto sight = core_.sight();
  const auto& member = sight.loop.member();
  const auto guest = text_of(request, "guest");
  const auto to = text_of(request, "to");
  const auto patience = time_of(request, "patience_ms", kMostGuestCommand, kUsualGuestCommand);
  if (!patience || *patience == Duration::zero())
    return answer(reply_error(kUsage, "guest migrate: patience_ms is a number from 1 to 3600000"));
  const auto view = member.guest_called(guest);
  if (!view && !has_read_all(member)) return answer(not_yet());
  if (!view) return answer(reply_error(kFailed, no_guest(guest)));
  const auto* target = member_called(sight, to);
  // ocf:wardom:Guest gives Pacemaker's name of the node.
  if (request.contains("to_node") && sight.nodes != nullptr) {
    const auto host = sight.nodes->host_of(to);
    if (!host) return answer(reply_error(kUsage, host.error().message));
    target = host.value();
  }
  if (target == nullptr) return answer(no_host(to));
  if (target->id == sight.self.id)
    return answer(reply_error(kUsage, "guest migrate: " + to + " is this host"));
  const auto& name = view->entry.name;
  const Names names(sight.config, member);
  if (view->owner == target->id && view->entry.phase == GuestPhase::holding)
    return answer(reply_with(json::object{{"done", true}, {"how", "it is there already"}}));
  if (view->owner != sight.self.id)
    return answer(reply_error(
        kFailed,
        name + " is not on this host" +
            (view->owner == kNoHost ? std::string() : ", but on " + names.host_text(view->owner)) +
            "; it is sent from where it runs"));
  if (!sight.config.migration)
    return answer(reply_error(kUsage,
                              "wardom.toml has no [migration], which says how hosts reach "
                              "each other's libvirt; see wardom.toml(5)"));
  // NOLINTBEGIN(performance-inefficient-string-concatenation): at most once
  for (const auto& host : member.hosts(sight.loop.now().at))
    if (host.host == target->id && host.judged.state != core::HostState::alive)
      return answer(reply_error(kFailed, to + " is " + core::to_text(host.judged.state) + ", so " +
                                             name + " stays here; `wardomctl why " + to + "`"));
  // NOLINTEND(performance-inefficient-string-concatenation)
  const bool avoided = std::ranges::count(view->entry.rules.avoid, target->id) != 0;
  core_.submit(core::MigrateGuest{{}, view->entry.guest, target->id, *patience},
               avoided ? with_warning(answer, name + " is to avoid " + target->name +
                                                  "; migrate it again, or change that with " +
                                                  "`wardomctl guest set " + name + " --avoid`")
                       : answer);
}

// `guest`: a UUID. The router has checked the command against what its own host knows.
void GuestRequests::command(core::GuestVerb verb, const json::object& request,
                            const control::Answer& answer) {
  const auto timeout = time_of(request, "patience_ms", kMostGuestCommand, kUsualGuestCommand);
  const auto shutdown = time_of(request, "shutdown_ms", kMostGuestCommand, Duration::zero());
  if (!timeout || !shutdown) return answer(bad_times());
  const auto sight = core_.sight();
  const auto& member = sight.loop.member();
  if (!has_read_all(member)) return answer(not_yet());
  const auto guest = text_of(request, "guest");
  const auto view = member.guest_called(guest);
  if (!view) return answer(reply_error(kFailed, no_guest(guest)));
  if (view->entry.manager == Manager::pacemaker &&
      (verb != core::GuestVerb::adopt || view->entry.wanted == Wanted::running))
    return answer(reply_error(kRefused, use_pcs(view->entry.name, verb)));
  // A guest that is held here would be given up, and nobody would assign it.
  const bool claims = verb != core::GuestVerb::stop || view->owner != sight.self.id;
  if (claims && view->running != core::Running::yes &&
      member.lock(sight.loop.now().at).decider == kNoHost)
    return answer(reply_error(kNotYet, "no host decides now; see `wardomctl status`"));
  core_.submit(
      core::GuestCommand{{}, view->entry.guest, verb, *timeout, *shutdown, asker(sight, request)},
      answer);
}

json::value bad_times() {
  return reply_error(kUsage, "patience_ms and shutdown_ms are numbers from 0 to 3600000");
}

std::string use_pcs(const std::string& guest, core::GuestVerb verb) {
  const std::string command = verb == core::GuestVerb::stop    ? "disable"
                              : verb == core::GuestVerb::retry ? "cleanup"
                              : verb == core::GuestVerb::adopt ? "delete"
                                                               : "enable";
  return guest + " is managed by Pacemaker: use `pcs resource " + command +
         " RESOURCE`; `pcs resource config` shows which resource has it";
}

}  // namespace wardom::daemon
