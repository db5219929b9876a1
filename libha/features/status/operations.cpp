#include "libha/features/status/operations.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "libha/api/reboot_order.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/text/join.hpp"

namespace wardom::daemon {
namespace {

using catalogue::Cause;

// One for the guests to leave, and two for the host to come back.
constexpr int kRebootTimeouts = 3;
// The id of the shutdown that the state volume records.
constexpr const char* kRecordedShutdown = "domain-shutdown";

enum class Reach : std::uint8_t { no_host, its_host, all_hosts };

// What a kind of operation does, and to which hosts.
struct Effects {
  std::string_view kind;
  Reach downtime;
  Reach restart;
  Reach reconfiguration;
};
constexpr auto kEffects = std::to_array<Effects>({
    {"host-update", Reach::its_host, Reach::its_host, Reach::no_host},
    {"host-reboot", Reach::its_host, Reach::its_host, Reach::no_host},
    {"host-add", Reach::its_host, Reach::all_hosts, Reach::all_hosts},
    {"host-remove", Reach::its_host, Reach::all_hosts, Reach::all_hosts},
    {"host-replace", Reach::its_host, Reach::all_hosts, Reach::all_hosts},
    {"config-push", Reach::no_host, Reach::all_hosts, Reach::all_hosts},
    {"domain-shutdown", Reach::all_hosts, Reach::all_hosts, Reach::no_host},
});

bool may_have_caused(const api::Operation& operation, Cause cause,
                     const std::vector<std::string>& hosts) {
  const auto* effects = std::ranges::find(kEffects, operation.kind, &Effects::kind);
  // Without a step it still checks, or waits for a person's consent.
  if (effects == kEffects.end() || cause == Cause::none || operation.step.empty()) return false;
  const auto reach = cause == Cause::downtime  ? effects->downtime
                     : cause == Cause::restart ? effects->restart
                                               : effects->reconfiguration;
  return reach == Reach::all_hosts ||
         (reach == Reach::its_host && !operation.host.empty() &&
          std::ranges::count(hosts, operation.host) == std::ssize(hosts));
}

std::string maintenance_step(const Maintenance& order, std::size_t guests) {
  if (!order.on) return "its guests are returning";
  if (guests == 0) return "it is empty, and takes no guests";
  return std::to_string(guests) + (guests == 1 ? " guest is" : " guests are") + " still to leave";
}

bool is_reboot_under_way(const StatusContext& sight, HostId host, const Maintenance& order) {
  const auto age = std::chrono::milliseconds{sight.loop.now().wall.ms - order.since.ms};
  const auto is_not_back = [&](const core::Problem& problem) {
    return problem.id == "host-not-back"_problem && problem.about == core::about(host);
  };
  return order.on && api::is_ordered_by_reboot(order.by) &&
         age < kRebootTimeouts * sight.config.reboot.timeout &&
         std::ranges::none_of(sight.problems, is_not_back);
}

std::set<std::string> hosts_with_guests(const StatusContext& sight) {
  std::set<std::string> hosts;
  for (const auto& guest : sight.loop.member().guests())
    if (guest.owner != kNoHost && guest.entry.wanted == Wanted::running)
      hosts.insert(Names(sight).host_text(guest.owner));
  return hosts;
}

}  // namespace

std::vector<api::Operation> all_operations(const StatusContext& sight,
                                           const std::map<HostId, std::size_t>& guests) {
  const auto& member = sight.loop.member();
  auto list = sight.operations;
  const auto disarmed = member.disarmed();
  if (disarmed && disarmed->is_shutdown() &&
      !std::ranges::contains(list, "domain-shutdown", &api::Operation::kind))
    list.push_back({kRecordedShutdown, "domain-shutdown", input::as_utf8(disarmed->by), "",
                    "guests stay off until most hosts have booted again", disarmed->since});
  for (const HostId host : member.evidence().members()) {
    const auto order = member.maintenance(host);
    if (!order) continue;
    const auto name = Names(sight).host_text(host);
    if (std::ranges::contains(list, name, &api::Operation::host)) continue;
    const bool reboots = is_reboot_under_way(sight, host, *order);
    const std::string kind = reboots ? "host-reboot" : "host-maintenance";
    const auto count = guests.find(host);
    list.push_back({joined({kind, name}, "@"), kind, input::as_utf8(order->by), name,
                    maintenance_step(*order, count == guests.end() ? 0 : count->second),
                    order->since});
  }
  return list;
}

void attribute_to_operations(const StatusContext& sight,
                             std::vector<wire::ShownProblem>& problems) {
  auto operations = all_operations(sight);
  // Once its command has ended, whatever is wrong with a host keeps the guests off.
  std::erase_if(operations, [](const auto& one) { return one.id == kRecordedShutdown; });
  if (operations.empty()) return;
  // A host that goes down with guests has failed, whatever was planned for it.
  std::set<std::string> failed;
  for (const auto& guest : sight.loop.member().down_guests(sight.loop.now().at))
    if (guest.kind == core::DownGuest::Kind::silent || guest.kind == core::DownGuest::Kind::lost)
      failed.insert(Names(sight).host_text(guest.host));
  std::optional<std::set<std::string>> with_guests;
  const auto endangers_guests = [&](const wire::ShownProblem& problem) {
    if (problem.severity != wire::ProblemSeverity::critical) return false;
    if (!with_guests) with_guests = hosts_with_guests(sight);
    return std::ranges::any_of(problem.hosts,
                               [&](const auto& host) { return with_guests->contains(host); });
  };
  bool has_other_downtime = false;
  const auto attribute = [&](wire::ShownProblem& problem) {
    const auto* entry = sight.words->find(problem.id);
    const auto cause = entry == nullptr ? Cause::none : entry->caused_by;
    const bool is_unplanned =
        cause == Cause::downtime &&
        (problem.hosts.empty() ? has_other_downtime : failed.contains(problem.hosts.front()));
    const auto operation = std::ranges::find_if(
        operations, [&](const auto& one) { return may_have_caused(one, cause, problem.hosts); });
    if (is_unplanned || operation == operations.end() || endangers_guests(problem)) {
      has_other_downtime = has_other_downtime || (cause == Cause::downtime && !problem.is_note());
      return;
    }
    problem.operation = operation->id;
    problem.remedy = "nothing: this is part of an operation by " + operation->by;
    problem.commands.clear();
  };
  // Those of the whole domain last: they are planned only if all hosts' are.
  for (const bool of_domain : {false, true})
    for (auto& problem : problems)
      if (problem.hosts.empty() == of_domain) attribute(problem);
}

}  // namespace wardom::daemon
