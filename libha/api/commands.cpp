#include "libha/api/commands.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/api/pacemaker_desk.hpp"
#include "libha/api/report_desk.hpp"
#include "libha/api/request_fields.hpp"
#include "libha/api/requests.hpp"
#include "libha/api/timeline.hpp"
#include "libha/api/views.hpp"
#include "libha/api/why.hpp"
#include "libha/core/base/exit_codes.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using View = Result<json::value>;

// --- Views that take arguments from the request.

View why_view(const Sight& sight, const json::object& request) {
  return why(sight, text_of(request, "about"));
}

View timeline_view(const Sight& sight, const json::object& request) {
  const auto id = text_of(request, "id");
  return timeline(sight, id.empty() ? std::nullopt : std::optional(id));
}

View what_if_view(const Sight& sight, const json::object& request) {
  std::vector<std::string> hosts;
  if (const auto* fail = request.if_contains("fail"); fail != nullptr && fail->is_array())
    for (const auto& host : fail->get_array())
      if (host.is_string()) hosts.emplace_back(host.get_string());
  return what_if(sight, hosts);
}

View host_show_view(const Sight& sight, const json::object& request) {
  return host_show(sight, text_of(request, "host"));
}

View guest_list_view(const Sight& sight, const json::object& /*request*/) {
  return guest_list(sight);
}

View guest_show_view(const Sight& sight, const json::object& request) {
  return guest_show(sight, text_of(request, "guest"));
}

View guest_here_view(const Sight& sight, const json::object& request) {
  return guest_here(sight, text_of(request, "guest"));
}

// --- The kinds of handler. A view only reads the daemon's state and answers at once.

template <json::value (*render)(const Sight&)>
void view(const CommandHandlers& handlers, const json::object& /*request*/,
          const control::Answer& answer) {
  answer(control::reply_with(render(handlers.sight())));
}

template <View (*render)(const Sight&, const json::object&)>
void view(const CommandHandlers& handlers, const json::object& request,
          const control::Answer& answer) {
  auto shown = render(handlers.sight(), request);
  answer(shown ? control::reply_with(std::move(shown).value())
               : control::reply_error(kFailed, shown.error().message));
}

template <auto method, auto... leading_arguments>
void action(const CommandHandlers& handlers, const json::object& request,
            const control::Answer& answer) {
  (handlers.requests.*method)(leading_arguments..., request, answer);
}

template <auto method>
void for_pacemaker(const CommandHandlers& handlers, const json::object& request,
                   const control::Answer& answer) {
  (handlers.pacemaker.*method)(request, answer);
}

template <auto method>
void for_reports(const CommandHandlers& handlers, const json::object& request,
                 const control::Answer& answer) {
  (handlers.reports.*method)(request, answer);
}

constexpr auto kCommands = std::to_array<Command>({
    // The domain.
    {"status", view<status>},
    {"why", view<why_view>},
    {"timeline", view<timeline_view>},
    {"timeline-list", view<timeline_list>},
    {"whatif", view<what_if_view>},
    {"arm", action<&Requests::arm>},
    {"disarm", action<&Requests::disarm>},

    // Hosts.
    {"host-list", view<host_list>},
    {"host-show", view<host_show_view>},
    {"host-here", view<host_here>},
    {"host-confirm-dead", action<&Requests::confirm_dead>},
    {"host-trust-bmc", action<&Requests::trust_bmc>},
    {"host-fence", action<&Requests::fence>},
    {"host-maintenance", action<&Requests::maintain>},

    // Guests.
    {"guest-list", view<guest_list_view>},
    {"guest-show", view<guest_show_view>},
    {"guest-here", view<guest_here_view>},
    {"guest-check", action<&Requests::check_guest>},
    {"guest-protect", action<&Requests::protect>},
    {"guest-set", action<&Requests::set_guest>},
    {"guest-unprotect", action<&Requests::unprotect>},
    {"guest-start", action<&Requests::start_guest>},
    {"guest-stop", action<&Requests::stop_guest>},
    {"guest-migrate", action<&Requests::migrate_guest>},
    {"may-start", action<&Requests::may_start>},  // from the libvirt hook

    // The cluster key.
    {"key-status", view<key_status>},
    {"key-rotate", action<&Requests::change_key>},
    {"key-give-up", action<&Requests::give_up_key>},

    // The quorum device.
    {"quorum-look", action<&Requests::ask_devices, wire::DeviceStep::look>},
    {"quorum-try", action<&Requests::ask_devices, wire::DeviceStep::trial>},
    {"quorum-write", action<&Requests::ask_devices, wire::DeviceStep::write>},

    // Reports.
    {"report-list", for_reports<&ReportDesk::list>},
    {"report-test", for_reports<&ReportDesk::test>},

    // Pacemaker's agents.
    {"guard", for_pacemaker<&PacemakerDesk::take_guard>},
    {.name = "pacemaker-alert",
     .handler = for_pacemaker<&PacemakerDesk::take_alert>,
     .on_alert_socket = true},
});

}  // namespace

std::span<const Command> commands() { return kCommands; }

void dispatch(const CommandHandlers& handlers, Socket socket, const json::object& request,
              const control::Answer& answer) {
  const auto name = text_of(request, "do");
  const auto command = std::ranges::find(kCommands, name, &Command::name);
  const bool known = command != kCommands.end();
  if (socket == Socket::alerts && !(known && command->on_alert_socket))
    return answer(control::reply_error(kUsage, "only alerts of Pacemaker are taken here"));
  if (!known)
    return answer(control::reply_error(
        kUsage, "unknown request \"" + name + "\"; is wardomctl of another release?"));
  command->handler(handlers, request, answer);
}

}  // namespace wardom::daemon
