#include "libha/features/commands.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <boost/mp11/algorithm.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "libha/base/json/fields.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/control/single_answer.hpp"
#include "libha/control/user_access.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/utf8.hpp"
#include "libha/features/access/roles.hpp"
#include "libha/features/audit/audit_desk.hpp"
#include "libha/features/balance/balance_applier.hpp"
#include "libha/features/balance/balance_desk.hpp"
#include "libha/features/guests/definition_exchange.hpp"
#include "libha/features/guests/guest_names.hpp"
#include "libha/features/guests/guest_router.hpp"
#include "libha/features/guests/rule_status.hpp"
#include "libha/features/guests/rules_plan.hpp"
#include "libha/features/health/health_intake.hpp"
#include "libha/features/health/health_views.hpp"
#include "libha/features/health/history_requests.hpp"
#include "libha/features/migration/image_check.hpp"
#include "libha/features/migration/migration_tls.hpp"
#include "libha/features/migration/migrations.hpp"
#include "libha/features/pacemaker/pacemaker_desk.hpp"
#include "libha/features/reports/report_desk.hpp"
#include "libha/features/requests.hpp"
#include "libha/features/service_client.hpp"
#include "libha/features/status/live_views.hpp"
#include "libha/features/status/views.hpp"
#include "libha/features/status/what_if.hpp"
#include "libha/features/status/why.hpp"
#include "libha/features/timeline/timeline.hpp"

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

View own_health_view(const Sight& sight, const json::object& /*request*/) {
  return own_health(sight, true);
}

// --- The kinds of handler. A view only reads the daemon's state and answers at once.

// Problems are collected only for a view that takes them.
template <auto render, class... Request>
auto rendered(const CommandHandlers& handlers, const Request&... request) {
  if constexpr (std::is_invocable_v<decltype(render), Sight, Request...>)
    return render(handlers.sight(), request...);
  else
    return render(handlers.status(), request...);
}

template <auto render>
void view(const CommandHandlers& handlers, [[maybe_unused]] const json::object& request,
          const control::Answer& answer) {
  if constexpr (std::is_invocable_v<decltype(render), StatusContext>) {
    answer(control::reply_with(rendered<render>(handlers)));
  } else {
    auto shown = rendered<render>(handlers, request);
    answer(shown ? control::reply_with(std::move(shown).value())
                 : api::error_reply(kFailed, shown.error()));
  }
}

// Reads the request of a command of libha/api for `serve`, or refuses it.
template <class Typed, void (*serve)(const CommandHandlers&, const Call<Typed>&)>
void typed(const CommandHandlers& handlers, const json::object& line,
           const control::Answer& answer) {
  static_assert(boost::mp11::mp_contains<api::Commands, Typed>::value, "add it to api::Commands");
  const auto request = mapping::read<typename Typed::Request>(line);
  if (request) return serve(handlers, {request.value(), line, answer});
  answer(api::error_reply(
      kUsage, {"in the request \"" + std::string(Typed::kName) + "\", " + request.error().message,
               ErrorId::bad_request}));
}

// `render` returns the command's reply, or a Result of it. It takes the request if there is one.
template <class Typed, auto render>
void serve_view(const CommandHandlers& handlers, const Call<Typed>& call) {
  const auto shown = [&]() -> Result<typename Typed::Reply> {
    if constexpr (std::is_same_v<typename Typed::Request, api::NoArguments>)
      return rendered<render>(handlers);
    else
      return rendered<render>(handlers, call.request);
  }();
  if (shown) return call.reply(shown.value());
  call.answer(api::error_reply(kFailed, shown.error()));
}

template <class Typed, auto render>
constexpr Command::Handler typed_view = typed<Typed, serve_view<Typed, render>>;

template <class Method, class Part>
Part* part_with(Method Part::* /*method*/, const CommandHandlers& handlers) {
  auto& requests = handlers.requests;
  return std::get<Part*>(std::tuple(&requests.hosts, &requests.guests, &requests.protection,
                                    &requests.pacemaker, &requests.keys, &requests.quorum,
                                    &handlers.pacemaker, &handlers.reports, handlers.what_if));
}

template <class Typed, auto method>
void serve_by(const CommandHandlers& handlers, const Call<Typed>& call) {
  auto* part = part_with(method, handlers);
  if (part == nullptr) return call.fail(kFailed, "not served here");
  (part->*method)(call);
}

// A name that several protected guests have is refused, unless a host has it too.
template <Command::Handler show>
void view_of_guest(const CommandHandlers& handlers, const json::object& request,
                   const control::Answer& answer) {
  const auto sight = handlers.sight();
  const bool any_kind = request.contains("about");
  const auto name = text_of(request, any_kind ? "about" : "guest");
  if (!any_kind || member_called(sight, name) == nullptr)
    if (const auto more = ambiguity(sight, name, recorded_as(sight, name)); !more.empty())
      return answer(control::reply_error(kUsage, more));
  if (any_kind && member_called(sight, name) == nullptr && recorded_as(sight, name).empty() &&
      !has_read_all(sight.loop.member()))
    return answer(not_yet());
  show(handlers, request, answer);
}

// An answer by some of the guests would pass for one by all.
template <json::value (*render)(const Sight&, const json::object&)>
void view_of_all_guests(const CommandHandlers& handlers, const json::object& request,
                        const control::Answer& answer) {
  const auto sight = handlers.sight();
  answer(has_read_all(sight.loop.member()) ? control::reply_with(render(sight, request))
                                           : not_yet());
}

template <auto part, auto method, auto... leading_arguments>
void action(const CommandHandlers& handlers, const json::object& request,
            const control::Answer& answer) {
  ((handlers.requests.*part).*method)(leading_arguments..., request, answer);
}

// Only the hosts' libvirts know of unprotected guests, which a power-off would end too.
void switch_power(const CommandHandlers& handlers, const Call<api::SwitchPower>& call) {
  auto& hosts = handlers.requests.hosts;
  if (handlers.router == nullptr || call.request.change == api::Power::on || call.request.force)
    return hosts.power(std::nullopt, call);
  const auto then = [&hosts, request = call.request, line = call.line,
                     answer = call.answer](const json::value& found) {
    hosts.power(mapping::if_read(api::reply_of_line<api::ListUnprotected>(found)),
                {request, line, answer});
  };
  handlers.router->list_unprotected(call.line, then);
}

template <auto method>
constexpr Command::Handler for_protection = action<&Requests::protection, method>;
template <core::GuestVerb verb>
constexpr Command::Handler guest_verb = action<&Requests::guests, &GuestRequests::command, verb>;

template <auto method>
void for_tls(const CommandHandlers& handlers, const json::object& request,
             const control::Answer& answer) {
  if (handlers.tls == nullptr) return answer(control::reply_error(kFailed, "not served here"));
  (handlers.tls->*method)(handlers.sight(), request, answer);
}

// For a part that may be missing.
template <auto part, auto method>
void if_served(const CommandHandlers& handlers, const json::object& request,
               const control::Answer& answer) {
  if (handlers.*part == nullptr) return answer(control::reply_error(kFailed, "not served here"));
  ((handlers.*part)->*method)(request, answer);
}

template <auto method>
constexpr Command::Handler for_balance = if_served<&CommandHandlers::balance, method>;
template <auto method>
constexpr Command::Handler live_view = if_served<&CommandHandlers::live, method>;

void balance_status(const CommandHandlers& handlers, const json::object& request,
                    const control::Answer& answer) {
  auto applying = handlers.applier == nullptr ? json::value() : handlers.applier->shown();
  for_balance<&BalanceDesk::status>(handlers, request,
                                    with_field(answer, "applying", std::move(applying)));
}

template <auto method>
constexpr Command::Handler for_audit = if_served<&CommandHandlers::audit, method>;

template <auto part, auto method>
void for_migrations(const CommandHandlers& handlers, const json::object& request,
                    const control::Answer& answer) {
  ((handlers.migrations->*part).*method)(request, answer);
}

template <auto method>
constexpr Command::Handler for_desk = for_migrations<&Migrations::desk, method>;
template <auto method>
constexpr Command::Handler for_finder = for_migrations<&Migrations::finder, method>;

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

void for_volume(const CommandHandlers& handlers, const json::object& request,
                const control::Answer& answer) {
  constexpr std::size_t kLongestTime = 32;
  if (handlers.volume == nullptr) return answer(control::reply_error(kFailed, "not served here"));
  const auto* as_json = request.if_contains("json");
  json::object passed{{"do", text_of(request, "do")},
                      {"json", as_json != nullptr && *as_json == true},
                      {"for", first_bytes(text_of(request, "for"), kLongestTime)}};
  if (const auto* no_wait = request.if_contains("no_wait")) passed["no_wait"] = *no_wait == true;
  handlers.volume->ask(passed, answer);
}

void whoami(const CommandHandlers& handlers, const json::object& request,
            const control::Answer& answer) {
  const auto sight = handlers.sight();
  const auto caller = control::caller_of(request);
  auto result = control::to_json(caller);
  result["host"] = sight.self.name;
  result["domain"] = sight.config.find_domain(sight.self.domain)->name;
  json::array may;
  for (const auto& command : commands())
    if (command.role <= caller.role) may.emplace_back(command.name);
  result["may"] = std::move(may);
  answer(control::reply_with(std::move(result)));
}

void roles(const CommandHandlers& handlers, const json::object& /*request*/,
           const control::Answer& answer) {
  answer(control::reply_with(role_table(handlers.sight().config.access)));
}

// --- The kinds of row.

constexpr Command between_hosts(Command command) {
  command.relayed = true;
  return command;
}

// For a command without a handler, which no other host can be asked.
constexpr Command routed_here(Command command, decltype(Command::route) route) {
  command.route = route;
  return command;
}

constexpr Command routed(Command command, decltype(Command::route) route) {
  return between_hosts(routed_here(command, route));
}

constexpr Command for_alerts(Command command) {
  command.on_alert_socket = true;
  return command;
}

constexpr auto kAnybody = control::Role::none;
constexpr auto kViewer = control::Role::viewer;
constexpr auto kOperator = control::Role::operator_;
constexpr auto kAdmin = control::Role::admin;
constexpr auto kRoot = control::Role::root;
constexpr auto kReads = Effect::reads;
constexpr auto kInforms = Effect::informs;
constexpr auto kChanges = Effect::changes;

// `method` takes a Call of that command, and belongs to one of the parts in part_with().
template <class Typed, auto method>
constexpr Command row(control::Role role, Effect effect) {
  return {Typed::kName, role, effect, typed<Typed, serve_by<Typed, method>>};
}

// For any viewer.
template <class Typed, auto render>
constexpr Command kView{Typed::kName, kViewer, kReads, typed_view<Typed, render>};

constexpr auto kCommands = std::to_array<Command>({
    // The caller.
    {"whoami", kAnybody, kReads, whoami},
    {"roles", kAnybody, kReads, roles},

    // The domain.
    kView<api::GetStatus, status>,
    {"why", kViewer, kReads, view_of_guest<view<why_view>>},
    {"timeline", kViewer, kReads, view<timeline_view>},
    {"timeline-list", kViewer, kReads, view<timeline_list>},
    row<api::AskWhatIf, &WhatIfDesk::ask>(kViewer, kReads),
    row<api::Arm, &HostRequests::arm>(kAdmin, kChanges),
    row<api::Disarm, &HostRequests::disarm>(kAdmin, kChanges),
    row<api::ShutDownDomain, &HostRequests::shut_down_domain>(kAdmin, kChanges),
    routed(row<api::StopGuestsOfHost, &GuestRequests::park>(kAdmin, kChanges),
           &GuestRouter::to_host),

    // Views that are polled.
    {"domain", kViewer, kReads, live_view<&LiveViews::domain>},
    {"site", kViewer, kReads, live_view<&LiveViews::whole_site>},
    {"domain-list", kViewer, kReads, live_view<&LiveViews::domain_list>},

    // Hosts.
    kView<api::ListHosts, host_list>,
    kView<api::ShowHost, host_show>,
    kView<api::GetHostHere, host_here>,
    row<api::ConfirmDead, &HostRequests::confirm_dead>(kAdmin, kChanges),
    row<api::TrustBmc, &HostRequests::trust_bmc>(kAdmin, kChanges),
    row<api::FenceHost, &HostRequests::fence>(kRoot, kChanges),
    {api::SwitchPower::kName, kAdmin, kChanges, typed<api::SwitchPower, switch_power>},
    row<api::ChangeMaintenance, &HostRequests::maintain>(kOperator, kChanges),

    // Health.
    {"health", kViewer, kReads, health_of_hosts},
    between_hosts({"health-here", kViewer, kReads, view<own_health_view>}),
    {"health-report", kRoot, kInforms, health_report},
    {"history", kViewer, kReads, history_of_hosts},
    between_hosts({"history-here", kRoot, kReads, own_history}),
    row<api::ClearHealth, &HostRequests::clear_health>(kOperator, kChanges),

    // Balancing. Its migrations are asked for as any other.
    {"balance-plan", kViewer, kReads, for_balance<&BalanceDesk::plan>},
    {"balance-may-apply", kViewer, kReads, for_balance<&BalanceDesk::may_apply>},
    {"balance-status", kViewer, kReads, balance_status},
    {"balance-apply", kOperator, kChanges,
     if_served<&CommandHandlers::applier, &BalanceApplier::apply>},
    {"balance-wait", kOperator, kReads,
     if_served<&CommandHandlers::applier, &BalanceApplier::wait>},
    {"balance-stop", kOperator, kChanges,
     if_served<&CommandHandlers::applier, &BalanceApplier::stop>},

    // Guests.
    kView<api::ListGuests, guest_list>,
    {api::ShowGuest::kName, kViewer, kReads, view_of_guest<typed_view<api::ShowGuest, guest_show>>},
    {"guest-export", kViewer, kReads, view_of_all_guests<export_rules>},
    {"guest-rules", kViewer, kReads, view_of_all_guests<rule_list>},
    {"guest-plan", kViewer, kReads, view_of_all_guests<plan_rules>},
    kView<api::GetGuestHere, guest_here>,
    between_hosts(
        {api::FindGuests::kName, kRoot, kReads, typed_view<api::FindGuests, find_guests>}),
    between_hosts(row<api::ShowCopy, &ProtectionRequests::show_copy>(kRoot, kReads)),
    routed_here({api::ListUnprotected::kName, kViewer, kReads, nullptr},
                &GuestRouter::list_unprotected),
    routed({"guest-check", kOperator, kReads, for_protection<&ProtectionRequests::check>},
           &GuestRouter::check),
    routed({"guest-protect", kOperator, kChanges, for_protection<&ProtectionRequests::protect>},
           &GuestRouter::protect),
    // The core carries it to its host.
    {"guest-set", kOperator, kChanges, for_protection<&ProtectionRequests::set>},
    routed({"guest-unprotect", kOperator, kChanges, for_protection<&ProtectionRequests::unprotect>},
           &GuestRouter::unprotect),
    routed({"guest-power-on", kOperator, kChanges, guest_verb<core::GuestVerb::start>},
           &GuestRouter::start),
    routed({"guest-power-off", kOperator, kChanges, guest_verb<core::GuestVerb::stop>},
           &GuestRouter::stop),
    routed({"guest-retry", kOperator, kChanges, guest_verb<core::GuestVerb::retry>},
           &GuestRouter::retry),
    between_hosts({"guest-release", kRoot, kChanges, guest_verb<core::GuestVerb::release>}),
    between_hosts({"guest-adopt", kRoot, kChanges, guest_verb<core::GuestVerb::adopt>}),
    between_hosts({"guest-definition", kRoot, kInforms,
                   if_served<&CommandHandlers::definitions, &DefinitionExchange::take>}),
    between_hosts({"images-check", kRoot, kInforms, images_check}),
    {"may-start", kRoot, kInforms, action<&Requests::hook, &HookRequests::may_start>},

    // Migrations. An older wardomd refuses the second name, where it would ignore new fields.
    routed({"guest-migrate", kOperator, kChanges, for_desk<&MigrationDesk::migrate>},
           &GuestRouter::migrate),
    routed({"migration-request", kOperator, kChanges, for_desk<&MigrationDesk::migrate>},
           &GuestRouter::migrate),
    {"migration-list", kViewer, kReads, for_finder<&MigrationFinder::list>},
    {"migration-show", kViewer, kReads, for_finder<&MigrationFinder::show>},
    {"migration-cancel", kOperator, kChanges, for_finder<&MigrationFinder::cancel>},
    {"migration-wait", kOperator, kReads, for_finder<&MigrationFinder::wait>},
    between_hosts({"migration-records", kRoot, kReads, for_finder<&MigrationFinder::records>}),
    between_hosts({"migration-cancel-here", kRoot, kChanges, for_desk<&MigrationDesk::cancel>}),
    between_hosts({"migration-wait-here", kRoot, kReads, for_desk<&MigrationDesk::wait>}),
    between_hosts({"migration-copy", kRoot, kInforms,
                   for_migrations<&Migrations::tracker, &MigrationTracker::take_copy>}),
    between_hosts({"migration-probe", kRoot, kReads,
                   for_migrations<&Migrations::verifier, &MigrationVerifier::probe>}),

    // The cluster key.
    kView<api::GetKeyStatus, key_status>,
    row<api::RotateKey, &KeyRequests::change_key>(kAdmin, kChanges),
    row<api::GiveUpKey, &KeyRequests::give_up_key>(kAdmin, kChanges),

    // The state volume.
    {"volume-show", kAdmin, kReads, for_volume},
    {"volume-check", kAdmin, kReads, for_volume},
    {"volume-hold", kAdmin, kChanges, for_volume},
    {"volume-resume", kAdmin, kChanges, for_volume},
    row<api::HoldInOutage, &HostRequests::hold_in_outage>(kRoot, kInforms),

    // The certificates for migrations.
    {"migration-tls-hosts", kRoot, kReads, for_tls<&MigrationTls::list_hosts>},
    {"migration-tls-forward", kRoot, kChanges, for_tls<&MigrationTls::forward>},
    between_hosts({"migration-tls-step", kRoot, kChanges, for_tls<&MigrationTls::step>}),

    // The quorum device.
    row<api::ReadDevices, &QuorumRequests::read>(kRoot, kReads),
    row<api::TryDevices, &QuorumRequests::try_change>(kRoot, kReads),
    row<api::WriteDevices, &QuorumRequests::write>(kRoot, kChanges),

    // Reports.
    row<api::ListReports, &ReportDesk::list>(kViewer, kReads),
    row<api::TestReports, &ReportDesk::test>(kAdmin, kChanges),

    // The audit trail.
    {"audit", kViewer, kReads, for_audit<&AuditDesk::list>},
    {"audit-verify", kViewer, kReads, for_audit<&AuditDesk::verify>},
    between_hosts({"audit-offer", kRoot, kInforms, for_audit<&AuditDesk::offer>}),
    between_hosts({"audit-heads", kRoot, kReads, for_audit<&AuditDesk::heads>}),
    between_hosts({"audit-fetch", kRoot, kReads, for_audit<&AuditDesk::fetch>}),

    // Pacemaker's agents.
    row<api::StartResource, &PacemakerRequests::start>(kRoot, kChanges),
    row<api::StopResource, &PacemakerRequests::stop>(kRoot, kChanges),
    row<api::ReportGuard, &PacemakerDesk::take_guard>(kRoot, kInforms),
    for_alerts(row<api::ReportAlert, &PacemakerDesk::take_alert>(kRoot, kInforms)),
});

std::optional<json::value> quota_refusal(const CommandWatch* watch, const Command& command,
                                         const json::object& request) {
  if (command.effect != kChanges || watch == nullptr || !watch->may_change) return std::nullopt;
  const auto caller = control::caller_of(request);
  if (caller.role == kRoot) return std::nullopt;
  const auto allowed = watch->may_change({caller, {}, request});
  if (allowed) return std::nullopt;
  return control::reply_refused(control::Refused::rate, allowed.error().message);
}

control::Answer watched(const CommandHandlers& handlers, const Command& command, Socket socket,
                        const json::object& request, const control::Answer& answer) {
  if (command.effect != kChanges || handlers.watch == nullptr || !handlers.watch->on_change)
    return answer;
  const auto origin = socket == Socket::relay ? text_of(request, kFromHost) : std::string();
  auto on_answer = handlers.watch->on_change({control::caller_of(request), origin, request});
  if (!on_answer) return answer;
  auto tell = control::answered_once(
      [on_answer = std::move(on_answer),
       watch = std::weak_ptr(handlers.watch->lifetime)](const json::value& reply) {
        if (!watch.expired()) on_answer(reply);
      });
  return [tell = std::move(tell), answer](json::value reply) {
    tell(reply);
    answer(std::move(reply));
  };
}

control::Answer with_ring_bytes(control::Answer answer, Relay::Meter meter) {
  return [answer = std::move(answer), meter = std::move(meter)](json::value reply) {
    if (*meter > 0) reply.as_object()[control::kRingBytesField] = *meter;
    answer(std::move(reply));
  };
}

}  // namespace

std::span<const Command> commands() { return kCommands; }

const Command* find_command(std::string_view name) {
  const auto command = std::ranges::find(kCommands, name, &Command::name);
  return command == kCommands.end() ? nullptr : &*command;
}

void dispatch(const CommandHandlers& handlers, Socket socket, const json::object& request,
              const control::Answer& answer) {
  const auto name = text_of(request, "do");
  const auto* command = find_command(name);
  const bool known = command != nullptr;
  if (socket == Socket::alerts && !(known && command->on_alert_socket))
    return answer(control::reply_error(kUsage, "only alerts of Pacemaker are taken here"));
  if (socket == Socket::relay && !(known && command->relayed))
    return answer(control::reply_error(kUsage, "\"" + name + "\" is not taken from other hosts"));
  const bool routes =
      known && socket == Socket::control && command->route != nullptr && handlers.router != nullptr;
  if (!known || (!routes && command->handler == nullptr))
    // Released agents go by the first two words.
    return answer(api::error_reply(
        kUsage, {"unknown request \"" + name + "\"; is wardomctl of another release?",
                 ErrorId::unknown_request}));
  // Only where a request enters: the steps that a host asks of others for it are root's.
  const auto caller = control::caller_of(request);
  const bool by_user = socket == Socket::control && caller.role != kRoot;
  if (by_user)
    if (auto refusal = role_refusal(handlers.sight().config.access, caller, request))
      return answer(std::move(*refusal));
  if (socket == Socket::control)
    if (auto refusal = quota_refusal(handlers.watch, *command, request))
      return answer(std::move(*refusal));
  const auto run = [&](const control::Answer& to) {
    const auto reply = watched(handlers, *command, socket, request, to);
    if (routes) return (handlers.router->*command->route)(request, reply);
    command->handler(handlers, request, reply);
  };
  if (!by_user || handlers.other_hosts == nullptr) return run(answer);
  const auto meter = std::make_shared<std::uint64_t>(0);
  handlers.other_hosts->metered(meter, [&] { run(with_ring_bytes(answer, meter)); });
}

}  // namespace wardom::daemon
