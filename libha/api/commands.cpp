#include "libha/api/commands.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/api/balance_desk.hpp"
#include "libha/api/guest_names.hpp"
#include "libha/api/guest_router.hpp"
#include "libha/api/health_intake.hpp"
#include "libha/api/health_views.hpp"
#include "libha/api/history_requests.hpp"
#include "libha/api/image_check.hpp"
#include "libha/api/migration_tls.hpp"
#include "libha/api/migrations.hpp"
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

View own_health_view(const Sight& sight, const json::object& /*request*/) {
  return own_health(sight, true);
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

// A name that several protected guests have is refused, unless a host has it too.
template <View (*render)(const Sight&, const json::object&)>
void view_of_guest(const CommandHandlers& handlers, const json::object& request,
                   const control::Answer& answer) {
  const auto sight = handlers.sight();
  const bool any_kind = request.contains("about");
  const auto name = text_of(request, any_kind ? "about" : "guest");
  if (!any_kind || member_called(sight, name) == nullptr)
    if (const auto more = ambiguity(sight, name, recorded_as(sight, name)); !more.empty())
      return answer(control::reply_error(kUsage, more));
  view<render>(handlers, request, answer);
}

template <auto part, auto method, auto... leading_arguments>
void action(const CommandHandlers& handlers, const json::object& request,
            const control::Answer& answer) {
  ((handlers.requests.*part).*method)(leading_arguments..., request, answer);
}

template <auto method>
constexpr Command::Handler for_hosts = action<&Requests::hosts, method>;
template <auto method>
constexpr Command::Handler for_protection = action<&Requests::protection, method>;
template <wire::DeviceStep step>
constexpr Command::Handler for_quorum =
    action<&Requests::quorum, &QuorumRequests::ask_devices, step>;
template <core::GuestVerb verb>
constexpr Command::Handler guest_verb = action<&Requests::guests, &GuestRequests::command, verb>;

template <auto method>
void for_pacemaker(const CommandHandlers& handlers, const json::object& request,
                   const control::Answer& answer) {
  (handlers.pacemaker.*method)(request, answer);
}

template <auto method>
void for_tls(const CommandHandlers& handlers, const json::object& request,
             const control::Answer& answer) {
  if (handlers.tls == nullptr) return answer(control::reply_error(kFailed, "not served here"));
  (handlers.tls->*method)(handlers.sight(), request, answer);
}

template <auto method>
void for_balance(const CommandHandlers& handlers, const json::object& request,
                 const control::Answer& answer) {
  if (handlers.balance == nullptr) return answer(control::reply_error(kFailed, "not served here"));
  (handlers.balance->*method)(request, answer);
}

template <auto method>
void for_reports(const CommandHandlers& handlers, const json::object& request,
                 const control::Answer& answer) {
  (handlers.reports.*method)(request, answer);
}

template <auto part, auto method>
void for_migrations(const CommandHandlers& handlers, const json::object& request,
                    const control::Answer& answer) {
  ((handlers.migrations->*part).*method)(request, answer);
}

template <auto method>
constexpr Command::Handler for_desk = for_migrations<&Migrations::desk, method>;
template <auto method>
constexpr Command::Handler for_finder = for_migrations<&Migrations::finder, method>;

constexpr Command between_hosts(std::string_view name, Command::Handler handler) {
  return {.name = name, .handler = handler, .relayed = true};
}

void images_check(const CommandHandlers& handlers, const json::object& request,
                  const control::Answer& answer) {
  if (handlers.disk_copies == nullptr)
    return answer(control::reply_error(kFailed, "this host takes no copied disks"));
  check_images(*handlers.disk_copies, handlers.sight().loop.member(), request, answer);
}

void health_of_hosts(const CommandHandlers& handlers, const json::object& request,
                     const control::Answer& answer) {
  show_health(handlers.sight(), handlers.other_hosts, request, answer);
}

void health_report(const CommandHandlers& handlers, const json::object& request,
                   const control::Answer& answer) {
  if (handlers.health == nullptr) return answer(control::reply_error(kFailed, "not served here"));
  handlers.health->take_report(handlers.sight(), request, answer);
}

void history_of_hosts(const CommandHandlers& handlers, const json::object& request,
                      const control::Answer& answer) {
  if (handlers.other_hosts == nullptr)
    return answer(control::reply_error(kFailed, "not served here"));
  gather_history(handlers.sight, *handlers.other_hosts, request, answer);
}

void own_history(const CommandHandlers& handlers, const json::object& request,
                 const control::Answer& answer) {
  if (handlers.history == nullptr) return answer(control::reply_error(kFailed, "not served here"));
  history_here(*handlers.history, request, answer);
}

constexpr Command routed(std::string_view name, Command::Handler handler,
                         decltype(Command::route) route) {
  return {.name = name, .handler = handler, .relayed = true, .route = route};
}

constexpr auto kCommands = std::to_array<Command>({
    // The domain.
    {"status", view<status>},
    {"why", view_of_guest<why_view>},
    {"timeline", view<timeline_view>},
    {"timeline-list", view<timeline_list>},
    {"whatif", view<what_if_view>},
    {"arm", for_hosts<&HostRequests::arm>},
    {"disarm", for_hosts<&HostRequests::disarm>},

    // Hosts.
    {"host-list", view<host_list>},
    {"host-show", view<host_show_view>},
    {"host-here", view<host_here>},
    {"host-confirm-dead", for_hosts<&HostRequests::confirm_dead>},
    {"host-trust-bmc", for_hosts<&HostRequests::trust_bmc>},
    {"host-fence", for_hosts<&HostRequests::fence>},
    {"host-maintenance", for_hosts<&HostRequests::maintain>},

    // Health.
    {"health", health_of_hosts},
    between_hosts("health-here", view<own_health_view>),
    {"health-report", health_report},
    {"history", history_of_hosts},
    between_hosts("history-here", own_history),
    {"host-clear", for_hosts<&HostRequests::clear_health>},

    // Balancing. Its migrations are asked for as any other.
    {"balance-plan", for_balance<&BalanceDesk::plan>},
    {"balance-may-apply", for_balance<&BalanceDesk::may_apply>},
    {"balance-status", for_balance<&BalanceDesk::status>},

    // Guests.
    {"guest-list", view<guest_list_view>},
    {"guest-show", view_of_guest<guest_show_view>},
    {"guest-here", view<guest_here_view>},
    {.name = "guest-find", .handler = view<find_guests>, .relayed = true},
    {.name = "guest-list-unprotected", .handler = nullptr, .route = &GuestRouter::list_unprotected},
    routed("guest-check", for_protection<&ProtectionRequests::check>, &GuestRouter::check),
    routed("guest-protect", for_protection<&ProtectionRequests::protect>, &GuestRouter::protect),
    {"guest-set", for_protection<&ProtectionRequests::set>},  // the core carries it to its host
    routed("guest-unprotect", for_protection<&ProtectionRequests::unprotect>,
           &GuestRouter::unprotect),
    routed("guest-power-on", guest_verb<core::GuestVerb::start>, &GuestRouter::start),
    routed("guest-power-off", guest_verb<core::GuestVerb::stop>, &GuestRouter::stop),
    routed("guest-retry", guest_verb<core::GuestVerb::retry>, &GuestRouter::retry),
    {.name = "guest-release", .handler = guest_verb<core::GuestVerb::release>, .relayed = true},
    {.name = "guest-adopt", .handler = guest_verb<core::GuestVerb::adopt>, .relayed = true},
    {.name = "images-check", .handler = images_check, .relayed = true},
    {"may-start", action<&Requests::hook, &HookRequests::may_start>},

    // Migrations. An older wardomd refuses the second name, where it would ignore new fields.
    routed("guest-migrate", for_desk<&MigrationDesk::migrate>, &GuestRouter::migrate),
    routed("migration-request", for_desk<&MigrationDesk::migrate>, &GuestRouter::migrate),
    {"migration-list", for_finder<&MigrationFinder::list>},
    {"migration-show", for_finder<&MigrationFinder::show>},
    {"migration-cancel", for_finder<&MigrationFinder::cancel>},
    {"migration-wait", for_finder<&MigrationFinder::wait>},
    between_hosts("migration-records", for_finder<&MigrationFinder::records>),
    between_hosts("migration-cancel-here", for_desk<&MigrationDesk::cancel>),
    between_hosts("migration-wait-here", for_desk<&MigrationDesk::wait>),
    between_hosts("migration-copy",
                  for_migrations<&Migrations::tracker, &MigrationTracker::take_copy>),
    between_hosts("migration-probe",
                  for_migrations<&Migrations::verifier, &MigrationVerifier::probe>),

    // The cluster key.
    {"key-status", view<key_status>},
    {"key-rotate", action<&Requests::keys, &KeyRequests::change_key>},
    {"key-give-up", action<&Requests::keys, &KeyRequests::give_up_key>},

    // The certificates for migrations.
    {"migration-tls-hosts", for_tls<&MigrationTls::list_hosts>},
    {"migration-tls-forward", for_tls<&MigrationTls::forward>},
    {.name = "migration-tls-step", .handler = for_tls<&MigrationTls::step>, .relayed = true},

    // The quorum device.
    {"quorum-look", for_quorum<wire::DeviceStep::look>},
    {"quorum-try", for_quorum<wire::DeviceStep::trial>},
    {"quorum-write", for_quorum<wire::DeviceStep::write>},

    // Reports.
    {"report-list", for_reports<&ReportDesk::list>},
    {"report-test", for_reports<&ReportDesk::test>},

    // Pacemaker's agents.
    {"guest-start", action<&Requests::pacemaker, &PacemakerRequests::start>},
    {"guest-stop", action<&Requests::pacemaker, &PacemakerRequests::stop>},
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
  if (socket == Socket::relay && !(known && command->relayed))
    return answer(control::reply_error(kUsage, "\"" + name + "\" is not taken from other hosts"));
  if (known && socket == Socket::control && command->route != nullptr && handlers.router != nullptr)
    return (handlers.router->*command->route)(request, answer);
  if (!known || command->handler == nullptr)
    return answer(control::reply_error(
        kUsage, "unknown request \"" + name + "\"; is wardomctl of another release?"));
  command->handler(handlers, request, answer);
}

}  // namespace wardom::daemon
