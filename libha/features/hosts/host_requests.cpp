#include "libha/features/hosts/host_requests.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/number.hpp"
#include "libha/features/guests/admission.hpp"
#include "libha/features/guests/guest_names.hpp"

namespace wardom::daemon {
namespace {

// It is answered before the control socket gives the request up.
static_assert(api::kLongestFencing < std::chrono::seconds{control::kRequestPatienceSeconds});

// A power-off ends whatever runs there. Empty: nothing speaks against it.
std::string why_not_off(const Sight& sight, const HostConfig& host,
                        const std::optional<api::UnprotectedGuests>& unprotected) {
  const auto& member = sight.loop.member();
  const auto hosts = member.hosts(sight.loop.now().at);
  const auto& view = *std::ranges::find(hosts, host.id, &core::HostView::host);
  const auto state = view.judged.state;
  // A dead host runs no protected guest, but it may have stayed up, or have booted without Wardom.
  const bool dead = state == core::HostState::dead;
  if (dead && view.power_known && view.power == core::Power::off) return {};
  std::vector<std::string> running;
  for (const auto& guest : guests_by_name(sight))
    if (guest.owner == host.id && guest.entry.wanted == Wanted::running)
      running.push_back(guest.entry.name);
  const auto maintenance = member.maintenance(host.id);
  const std::string or_force = "or add --force, and its guests lose their memory";
  if (!dead && !running.empty() && maintenance && maintenance->on)
    return host.name + " is in maintenance, and still runs " + some_names(running) +
           "; `wardomctl status` says why. Wait until it is empty, " + or_force;
  if (!dead && (!maintenance || !maintenance->on))
    return host.name +
           (running.empty() ? " is not in maintenance" : " runs " + some_names(running)) +
           "; run `wardomctl host maintenance on " + host.name + "` first, " + or_force;
  const auto others = unprotected ? unprotected->running_on(host.name) : std::nullopt;
  if (others) running.insert(running.end(), others->begin(), others->end());
  if (!running.empty())
    return host.name + " runs " + some_names(running) + " without protection; stop that, " +
           or_force;
  if (others || (unprotected && state == core::HostState::left)) return {};
  return host.name + " does not say whether unprotected guests run there; look, " + or_force;
}

// "NUMBER/DIGITS". The digits of the id that are not printed are zero.
std::optional<Incarnation> parse_printed_boot(const std::string& text) {
  const auto slash = text.find('/');
  if (slash == std::string::npos) return std::nullopt;
  auto digits = text.substr(slash + 1);
  digits.resize(2 * sizeof(Bits128::bytes), '0');
  const auto number = number_from<std::uint64_t>(text.substr(0, slash));
  const auto id = parse_bits(digits);
  if (!number || !id || *number == 0) return std::nullopt;
  return Incarnation{*number, *id};
}

core::Wish wish_of(api::MaintenanceChange change) {
  switch (change) {
    case api::MaintenanceChange::on:
      return core::Wish::maintain;
    case api::MaintenanceChange::restart:
      return core::Wish::maintain_by_restart;
    case api::MaintenanceChange::off:
      return core::Wish::end_maintenance;
    case api::MaintenanceChange::return_:
      break;
  }
  return core::Wish::bring_home;
}

}  // namespace

template <class Command>
void HostRequests::submit(const Call<Command>& call, core::Wish wish, api::Milliseconds time,
                          HostId host) {
  core::OperatorAsk ask;
  ask.wish = wish;
  ask.host = host;
  ask.time = time;
  core_.submit_for_domain(std::move(ask), call.line, call.answer);
}

template <class Command>
void HostRequests::submit_about_host(const Call<Command>& call, core::Wish wish,
                                     api::Milliseconds time) {
  const auto* found = member_called(core_.sight(), call.request.host);
  if (found == nullptr) return call.answer(no_host(call.request.host));
  submit(call, wish, time, found->id);
}

// The operator types the incarnation as `host show` prints it: a host that has booted since is
// another one.
void HostRequests::confirm_dead(const Call<api::ConfirmDead>& call) {
  const auto sight = core_.sight();
  const auto& name = call.request.host;
  const auto& boot = call.request.incarnation;
  const auto* found = member_called(sight, name);
  const bool is_member = found != nullptr;
  if (!is_member) found = sight.config.find_host(name);
  if (found == nullptr) return call.answer(no_host(name));
  if (call.request.stays_off)
    return core_.submit(
        core::OutageCommand{.verb = core::OutageCommand::Verb::stays_off, .host = found->id},
        call.answer);
  auto boots = sight.loop.member().boots(found->id);
  // Only the decider knows the boots of another domain's hosts.
  if (const auto typed = parse_printed_boot(boot); typed && !is_member) boots.push_back(*typed);
  const auto named = std::find_if(boots.begin(), boots.end(),
                                  [&](const Incarnation& one) { return to_text(one) == boot; });
  if (named == boots.end())
    return call.fail(kRefused, name + " has no incarnation \"" + boot +
                                   "\" that could be confirmed dead; `wardomctl " +
                                   (is_member ? "host show " + name : "status") + "` prints them");
  core::OperatorAsk ask;
  ask.wish = core::Wish::confirm_dead;
  ask.host = found->id;
  ask.incarnation = *named;
  core_.submit_for_domain(std::move(ask), call.line, call.answer);
}

void HostRequests::hold_in_outage(const Call<api::HoldInOutage>& call) {
  using Verb = core::OutageCommand::Verb;
  const auto time = call.request.for_ms;
  core_.submit(
      core::OutageCommand{.verb = time.count() == 0 ? Verb::resume : Verb::hold, .time = time},
      call.answer);
}

void HostRequests::trust_bmc(const Call<api::TrustBmc>& call) {
  submit_about_host(call, core::Wish::trust_bmc);
}

void HostRequests::clear_health(const Call<api::ClearHealth>& call) {
  submit_about_host(call, core::Wish::clear_health);
}

void HostRequests::fence(const Call<api::FenceHost>& call) {
  const bool despite_split = call.request.split == api::OnSplit::off;
  submit_about_host(call, despite_split ? core::Wish::fence : core::Wish::fence_unless_split,
                    call.request.patience_ms);
}

void HostRequests::power(const std::optional<api::UnprotectedGuests>& unprotected,
                         const Call<api::SwitchPower>& call) {
  const auto sight = core_.sight();
  const auto& name = call.request.host;
  const auto* found = member_called(sight, name);
  if (found == nullptr) return call.answer(no_host(name));
  if (!found->bmc && found->outlets.empty())
    return call.fail(kRefused, name + " has no BMC and no outlets in wardom.toml");
  if (found->id == sight.self.id)
    return call.fail(kRefused, name + " is this host; run the command on another one");
  if (call.request.change == api::Power::on)
    return submit(call, core::Wish::power_on, {}, found->id);
  if (const auto why = call.request.force ? "" : why_not_off(sight, *found, unprotected);
      !why.empty())
    return call.fail(kRefused, why);
  submit(call, core::Wish::power_off, api::kLongestFencing, found->id);
}

void HostRequests::shut_down_domain(const Call<api::ShutDownDomain>& call) {
  submit(call, core::Wish::shut_down, call.request.for_ms);
}

void HostRequests::maintain(const Call<api::ChangeMaintenance>& call) {
  const auto sight = core_.sight();
  const auto& name = call.request.host;
  const auto* found = name.empty() ? &sight.self : member_called(sight, name);
  if (found == nullptr) return call.answer(no_host(name));
  const auto wish = wish_of(call.request.change);
  const bool begins = wish == core::Wish::maintain || wish == core::Wish::maintain_by_restart;
  const auto warning = begins ? Admission(sight).of_maintenance(found->id) : std::nullopt;
  const auto answer = warning ? with_admission(call.answer, *warning) : call.answer;
  submit<api::ChangeMaintenance>({call.request, call.line, answer}, wish, {}, found->id);
}

void HostRequests::arm(const Call<api::Arm>& call) { submit(call, core::Wish::arm); }

void HostRequests::disarm(const Call<api::Disarm>& call) {
  submit(call, core::Wish::disarm, call.request.for_ms.value_or(api::Milliseconds{}));
}

}  // namespace wardom::daemon
