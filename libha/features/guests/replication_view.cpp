#include "libha/features/guests/replication_view.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "libha/base/text/join.hpp"
#include "libha/base/text/table.hpp"
#include "libha/core/model/replicas.hpp"

namespace wardom::daemon {
namespace {

std::string to_the_second(WallTime time) {
  const auto text = clock_text(time.ms, true);
  return text.substr(0, text.rfind('.'));
}

api::ReplicationState replication_state(const core::GuestView& view) {
  using enum api::ReplicationState;
  const auto copies = core::hosts_with_data(view.entry).size();
  if (copies == 0) return unknown;
  if (copies == kReplicaHosts) return in_sync;
  return view.owner != kNoHost && view.entry.replicas.resyncs ? catching_up : only_copy;
}

std::vector<core::Argument> copy_arguments(const GuestEntry& guest) {
  const auto current = core::hosts_with_data(guest);
  auto stale = core::replica_hosts(guest);
  std::erase_if(stale, [&](HostId host) { return std::ranges::contains(current, host); });
  return {{"current", current},
          {"stale", stale},
          {"since", current.empty() ? "" : to_the_second(guest.replicas.since)},
          {"resources", core::Words{core::resources_of(guest)}}};
}

}  // namespace

std::optional<api::Replication> replication_of(const Names& names, const core::GuestView& view) {
  const auto& guest = view.entry;
  if (!core::is_replicated(guest)) return std::nullopt;
  api::Replication shown{replication_state(view), core::resources_of(guest),
                         names.host_names(core::replica_hosts(guest)),
                         names.host_names(core::hosts_with_data(guest)), guest.replicas.since};
  if (shown.state == api::ReplicationState::catching_up && guest.replicas.resync_ends.ms != 0)
    shown.ends_ms = guest.replicas.resync_ends;
  return shown;
}

void complete_replica_remedy(core::Problem& problem, const GuestEntry& guest) {
  if (problem.parts != std::vector{"guest-fits-nowhere/replica"_problem}) return;
  for (auto& one : copy_arguments(guest)) problem.arguments.push_back(std::move(one));
}

void add_replication_problems(const core::Member& member, std::vector<core::Problem>& problems) {
  std::map<std::pair<std::string, std::vector<HostId>>, std::string> users;
  for (const GuestId guest : member.replicated_guests()) {
    const auto view = member.guest_called(to_uuid(guest));
    if (!view) continue;
    const auto& entry = view->entry;
    for (const auto& resource : core::resources_of(entry))
      if (const auto [user, is_first] =
              users.try_emplace({resource, core::replica_hosts(entry)}, entry.name);
          !is_first)
        problems.push_back({"drbd-shared"_problem,
                            core::about_guest(entry.name),
                            {{"resource", resource}, {"other", user->second}}});
    const auto state = replication_state(*view);
    // The problem of a guest that is down names its copy.
    const bool is_down = view->owner == kNoHost && entry.wanted == Wanted::running;
    if (state == api::ReplicationState::in_sync || is_down) continue;
    core::Problem problem{state == api::ReplicationState::unknown ? "guest-one-copy/unknown"_problem
                          : state == api::ReplicationState::catching_up
                              ? "guest-one-copy/resync"_problem
                              : "guest-one-copy"_problem,
                          core::about_guest(entry.name), copy_arguments(entry)};
    if (entry.replicas.resync_ends.ms != 0)
      problem.arguments.emplace_back("ends", to_the_second(entry.replicas.resync_ends));
    problems.push_back(std::move(problem));
  }
}

std::string missed_writes_text(const GuestEntry& guest) {
  if (core::hosts_with_data(guest).size() != 1)
    return "whatever it has written to the other copy alone";
  return "what it has written since " + to_the_second(guest.replicas.since);
}

std::string old_copy_refusal(const Names& names, const GuestEntry& guest, HostId host) {
  const auto name = names.host_text(host);
  const auto hosts = core::replica_hosts(guest);
  if (!std::ranges::contains(hosts, host))
    return guest.name + " is on DRBD, and runs only on " + joined(names.host_names(hosts), " or ");
  return guest.name + " is not started: " + names.in_text(core::why_no_current_copy(guest, host)) +
         ". If no current copy will come back, give up " + missed_writes_text(guest) +
         " with `wardomctl guest start " + shell_word(guest.name) + " --on " + name +
         " --accept-old-copy`";
}

}  // namespace wardom::daemon
