#include "libha/features/hosts/host_requests.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "libha/base/json/fields.hpp"
#include "libha/base/json/lookup.hpp"
#include "libha/base/text/join.hpp"
#include "libha/core/base/exit_codes.hpp"
#include "libha/core/base/number.hpp"
#include "libha/features/guests/admission.hpp"
#include "libha/features/guests/guest_names.hpp"

namespace wardom::daemon {
namespace {

namespace json = boost::json;
using control::reply_error;

// Before the control socket gives the request up, with time left for the answer.
constexpr std::int64_t kMaxFencingMs = 1000 * (control::kRequestPatienceSeconds - 5);

// A power-off ends whatever runs there. Empty: nothing speaks against it.
std::string why_not_off(const Sight& sight, const HostConfig& host,
                        const json::value& unprotected) {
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
  if (!dead && (!running.empty() || !maintenance || !maintenance->on))
    return host.name +
           (running.empty() ? " is not in maintenance" : " runs " + some_names(running)) +
           "; run `wardomctl host maintenance on " + host.name + "` first, " + or_force;
  for (const auto& guest : json_lookup::list_at(unprotected, "/result/running"))
    if (json_lookup::text_at(guest, "/host") == host.name)
      running.push_back(json_lookup::text_at(guest, "/name"));
  if (!running.empty())
    return host.name + " runs " + some_names(running) + " without protection; stop that, " +
           or_force;
  const auto& silent = json_lookup::list_at(unprotected, "/result/silent_hosts");
  if (json_lookup::value_at(unprotected, "/ok") == true &&
      (state == core::HostState::left || std::ranges::count(silent, json::value(host.name)) == 0))
    return {};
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

}  // namespace

// The operator types the incarnation as `host show` prints it: a host that has booted since is
// another one.
void HostRequests::confirm_dead(const json::object& request, const control::Answer& answer) {
  const auto sight = core_.sight();
  const auto name = text_of(request, "host");
  const auto boot = text_of(request, "incarnation");
  const auto* found = member_called(sight, name);
  const bool is_member = found != nullptr;
  if (!is_member) found = sight.config.find_host(name);
  if (found == nullptr) return answer(no_host(name));
  if (json_lookup::value_at(request, "/stays_off") == true)
    return core_.submit(
        core::OutageCommand{.verb = core::OutageCommand::Verb::stays_off, .host = found->id},
        answer);
  auto boots = sight.loop.member().boots(found->id);
  // Only the decider knows the boots of another domain's hosts.
  if (const auto typed = parse_printed_boot(boot); typed && !is_member) boots.push_back(*typed);
  const auto named = std::find_if(boots.begin(), boots.end(),
                                  [&](const Incarnation& one) { return to_text(one) == boot; });
  if (named == boots.end())
    return answer(reply_error(kRefused, name + " has no incarnation \"" + boot +
                                            "\" that could be confirmed dead; `wardomctl " +
                                            (is_member ? "host show " + name : "status") +
                                            "` prints them"));
  core::OperatorAsk ask;
  ask.wish = core::Wish::confirm_dead;
  ask.host = found->id;
  ask.incarnation = *named;
  core_.submit_for_domain(std::move(ask), request, answer);
}

// From `volume hold`, with its time in `for_ms`, and from `volume resume`, with 0.
void HostRequests::hold_in_outage(const json::object& request, const control::Answer& answer) {
  using Verb = core::OutageCommand::Verb;
  const auto* time = request.if_contains("for_ms");
  const auto* ms = time == nullptr ? nullptr : time->if_int64();
  if (ms == nullptr || *ms < 0 || std::chrono::milliseconds{*ms} > std::chrono::days{1})
    return answer(reply_error(kUsage, "outage-hold: for_ms is from 0 to a day"));
  core_.submit(core::OutageCommand{.verb = *ms == 0 ? Verb::resume : Verb::hold,
                                   .time = std::chrono::milliseconds{*ms}},
               answer);
}

void HostRequests::trust_bmc(const json::object& request, const control::Answer& answer) {
  ask_about_host(core::Wish::trust_bmc, request, answer);
}

void HostRequests::clear_health(const json::object& request, const control::Answer& answer) {
  ask_about_host(core::Wish::clear_health, request, answer);
}

void HostRequests::ask_about_host(core::Wish wish, const json::object& request,
                                  const control::Answer& answer) {
  const auto sight = core_.sight();
  const auto name = text_of(request, "host");
  const auto* found = member_called(sight, name);
  if (found == nullptr) return answer(no_host(name));
  core::OperatorAsk ask;
  ask.wish = wish;
  ask.host = found->id;
  core_.submit_for_domain(std::move(ask), request, answer);
}

// From fence_wardom. `split`: "off" or "wait"; `patience_ms`: for how long it waits for the proof.
void HostRequests::fence(const json::object& request, const control::Answer& answer) {
  const auto sight = core_.sight();
  const auto name = text_of(request, "host");
  const auto split = text_of(request, "split");
  const auto* found = member_called(sight, name);
  if (found == nullptr) return answer(no_host(name));
  const auto* patience = request.if_contains("patience_ms");
  const auto* ms = patience == nullptr ? nullptr : patience->if_int64();
  if (ms == nullptr || *ms <= 0 || *ms > kMaxFencingMs)
    return answer(reply_error(
        kUsage, "host-fence: patience_ms is a number from 1 to " + std::to_string(kMaxFencingMs)));
  if (split != "off" && split != "wait")
    return answer(reply_error(kUsage, "host-fence: split is off or wait"));
  core::OperatorAsk ask;
  ask.wish = split == "off" ? core::Wish::fence : core::Wish::fence_unless_split;
  ask.host = found->id;
  ask.time = std::chrono::milliseconds{*ms};
  core_.submit_for_domain(std::move(ask), request, answer);
}

// `change`: "on" or "off". Off is a fencing, which is answered once there is proof.
void HostRequests::power(const json::value& unprotected, const json::object& request,
                         const control::Answer& answer) {
  const auto sight = core_.sight();
  const auto name = text_of(request, "host");
  const auto change = text_of(request, "change");
  const auto* found = member_called(sight, name);
  if (found == nullptr) return answer(no_host(name));
  if (change != "on" && change != "off")
    return answer(reply_error(kUsage, "host-power: change is on or off"));
  if (!found->bmc && found->outlets.empty())
    return answer(reply_error(kRefused, name + " has no BMC and no outlets in wardom.toml"));
  if (found->id == sight.self.id)
    return answer(reply_error(kRefused, name + " is this host; run the command on another one"));
  if (change == "on") return ask_about_host(core::Wish::power_on, request, answer);
  if (const auto why = flag_of(request, "force") ? "" : why_not_off(sight, *found, unprotected);
      !why.empty())
    return answer(reply_error(kRefused, why));
  core::OperatorAsk ask;
  ask.wish = core::Wish::power_off;
  ask.host = found->id;
  ask.time = std::chrono::milliseconds{kMaxFencingMs};
  core_.submit_for_domain(std::move(ask), request, answer);
}

// `for_ms`: the domain arms itself after this time if its hosts have not booted again.
void HostRequests::shut_down_domain(const json::object& request, const control::Answer& answer) {
  const auto time = time_of(request, "for_ms", std::chrono::hours{24}, Duration::zero());
  if (!time || *time == Duration::zero())
    return answer(reply_error(kUsage, "domain-shutdown: for_ms is more than 0 and at most a day"));
  core::OperatorAsk ask;
  ask.wish = core::Wish::shut_down;
  ask.time = std::chrono::ceil<std::chrono::milliseconds>(*time);
  core_.submit_for_domain(std::move(ask), request, answer);
}

// `change`: "on", "restart" (on, and guests that cannot go live may be shut down), "off" or
// "return" (off, and its guests come home). Without a host: this one.
void HostRequests::maintain(const json::object& request, const control::Answer& answer) {
  const std::map<std::string, core::Wish> wishes{{"on", core::Wish::maintain},
                                                 {"restart", core::Wish::maintain_by_restart},
                                                 {"off", core::Wish::end_maintenance},
                                                 {"return", core::Wish::bring_home}};
  const auto sight = core_.sight();
  const auto name = text_of(request, "host");
  const auto* found = name.empty() ? &sight.self : member_called(sight, name);
  if (found == nullptr) return answer(no_host(name));
  const auto wish = wishes.find(text_of(request, "change"));
  if (wish == wishes.end())
    return answer(reply_error(kUsage, "host-maintenance: change is on, restart, off or return"));
  core::OperatorAsk ask;
  ask.wish = wish->second;
  ask.host = found->id;
  const bool begins =
      ask.wish == core::Wish::maintain || ask.wish == core::Wish::maintain_by_restart;
  const auto finding = begins ? Admission(sight).of_maintenance(found->id) : std::nullopt;
  core_.submit_for_domain(
      std::move(ask), request,
      finding ? with_field(answer, "admission", mapping::write(*finding)) : answer);
}

void HostRequests::arm(const json::object& request, const control::Answer& answer) {
  core::OperatorAsk ask;
  ask.wish = core::Wish::arm;
  core_.submit_for_domain(std::move(ask), request, answer);
}

void HostRequests::disarm(const json::object& request, const control::Answer& answer) {
  core::OperatorAsk ask;
  ask.wish = core::Wish::disarm;
  if (const auto* time = request.if_contains("for_ms"); time != nullptr && !time->is_null()) {
    const auto* ms = time->if_int64();
    if (ms == nullptr || *ms <= 0 || static_cast<std::uint64_t>(*ms) > kMaxDisarmedMs)
      return answer(reply_error(kUsage, "disarm: the time is more than 0 and at most a day"));
    ask.time = std::chrono::milliseconds{*ms};
  }
  core_.submit_for_domain(std::move(ask), request, answer);
}

}  // namespace wardom::daemon
