#include "libha/admin/push/domain_state.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>

#include "libha/core/model/problem.hpp"

namespace wardom::push {
namespace {

using api::Status;

// A recovery whose decider died may never be marked as finished. Its guests' states still count.
constexpr double kRecoveryLastsS = 300;

bool state_is(const api::Host& host, std::initializer_list<api::HostState> states) {
  return std::ranges::contains(states, host.state);
}

bool among(const std::vector<unsigned>& ids, const api::Host& host) {
  return std::ranges::contains(ids, host.id.value);
}

// nullptr: it has none.
const api::Guest* first_guest_of(const Status& status, const std::string& host) {
  for (const auto& guest : status.guests)
    if (guest.owner == host) return &guest;
  return nullptr;
}

std::string state_text(const api::Host& host) {
  return "host " + host.name + " is " + api::word_of(host.state);
}

std::string why_unhealthy(const api::Host& host, const Exceptions& exceptions) {
  const auto& link = exceptions.changing_link;
  const bool expected = (host.state == api::HostState::mgmt_lost && link == "mgmt") ||
                        (host.state == api::HostState::storage_lost && link == "storage");
  if (!api::is_alive_or_in_maintenance(host.state) && !expected) return state_text(host);
  if (host.disk != api::DiskState::ok) return "no disk heartbeat of host " + host.name + " is seen";
  return {};
}

std::string why_undecided(const Status& status) {
  if (!status.volume_read || status.on_grants_ms) return "the state volume cannot be used";
  if (!status.split_groups.empty()) return "the domain is split";
  return decider_id(status) == 0 ? "the domain has no decider" : "";
}

std::string why_hosts_unsettled(const Status& status, const Config& after,
                                const Exceptions& exceptions) {
  using enum api::HostState;
  for (const auto& host : status.hosts) {
    if (among(exceptions.skipped, host) || among(exceptions.stopped, host) ||
        after.find_host(host.id) == nullptr) {
      if (state_is(host, {suspect, storage_cut, isolated, split})) return state_text(host);
      continue;
    }
    if (auto why = why_unhealthy(host, exceptions); !why.empty()) return why;
    // Below format level 2 no host reports.
    if (status.level > 1 && std::ranges::contains(status.unreported, host.name))
      return "host " + host.name + " does not report over Corosync's ring";
  }
  return {};
}

std::string why_guests_unsettled(const DomainState& state, const Config& after) {
  using enum api::GuestState;
  const auto& status = state.status;
  const double lasts_s =
      status.profile.d_s.value_or(0) + status.profile.l_late_s.value_or(0) + kRecoveryLastsS;
  // A guest that fits nowhere may wait for just this push, which brings its host's successor.
  const auto is_removed = [&](const std::string& name) {
    const auto* host = status.find_host(name);
    return host != nullptr && after.find_host(host->id) == nullptr;
  };
  for (const auto& recovery : state.recoveries)
    if (!recovery.finished && !is_removed(recovery.host.value_or("")) &&
        static_cast<double>(status.now_ms.ms - recovery.first_sign.ms) < 1000 * lasts_s)
      return "the recovery of host " + recovery.host.value_or("") + " is under way";
  for (const auto& guest : status.guests)
    if (std::ranges::contains(std::array{assigned, claimed, starting, yielding}, guest.state))
      return "guest " + guest.name + " is " + api::word_of(guest.state);
  for (const auto& migration : state.migrations.migrations) {
    const auto& record = migration.record;
    if (!history::has_ended(record.state) &&
        (record.from == status.self || record.to == status.self))
      return "the migration of guest " + record.name + " is " + mapping::word_of(record.state);
  }
  return {};
}

std::string what_is_lost(const DomainState& before, const DomainState& now) {
  if (!now.here.keeper) return "wardomd has no working wardom-keeper";
  if (before.here.libvirt && !now.here.libvirt) return "wardomd does not reach libvirt";
  if (before.here.ring && !now.here.ring) return "wardomd is not in Corosync's ring";
  // A host without guests may turn idle, and needs no lease then.
  if (before.here.lease == LeaseState::held && now.here.lease != LeaseState::held &&
      first_guest_of(now.status, now.status.self) != nullptr)
    return "it holds no lease";
  if (casts_vote(before.status) && !casts_vote(now.status))
    return "its quorum device casts no vote";
  return {};
}

}  // namespace

std::string why_ward_depends(const Status& status) {
  const auto note =
      std::ranges::find(status.notes, ("ward-rides-out"_problem).name, &api::Problem::id);
  if (note == status.notes.end()) return {};
  return note->where + " lacks the state volume on a host, and needs every host of this one";
}

std::set<HostId> down_hosts(const Status& status) {
  std::set<HostId> down;
  for (const auto& host : status.hosts)
    if (api::is_down(host.state)) down.insert(host.id);
  return down;
}

unsigned decider_id(const Status& status) {
  const auto* decider = status.decider ? status.find_host(*status.decider) : nullptr;
  return decider == nullptr ? 0 : decider->id.value;
}

std::vector<std::string> membership_refusals(const Status& status, const Config& after,
                                             const Exceptions& exceptions,
                                             const std::vector<std::uint32_t>& ring_nodes) {
  std::vector<std::string> refusals;
  for (const auto& host : status.hosts) {
    const bool down = api::is_down(host.state);
    if (among(exceptions.skipped, host) && !down && host.state != api::HostState::suspect)
      refusals.push_back(state_text(host) +
                         ", and --skip is for a host that is down; repair its ssh access instead");
    if (after.find_host(host.id) != nullptr) continue;
    std::string still;
    if (!down)
      still = "is " + api::word_of(host.state);
    else if (const auto* guest = first_guest_of(status, host.name))
      still = "owns guest " + guest->name;
    else if (status.quorum_device && std::ranges::contains(ring_nodes, host.id.value))
      still = "is in corosync.conf, so the quorum device would stop voting";
    if (still.empty()) continue;
    refusals.push_back("host " + host.name);
    refusals.back()
        .append(after.find_host(host.name) == nullptr ? " is removed" : " gets another id")
        .append(", but still ")
        .append(still)
        .append("; first follow \"Remove a host\" in hosts.md");
  }
  return refusals;
}

bool casts_vote(const Status& status) {
  return status.quorum_device && status.quorum_device->casts;
}

std::string host_missing_for_quorum(const Status& status, const RingMembers& ring) {
  if (!casts_vote(status)) return {};
  const auto missing = std::ranges::find_if(status.hosts, [&](const api::Host& host) {
    if (!std::ranges::contains(ring.nodes, host.id.value)) return false;
    if (api::is_down(host.state) || host.state == api::HostState::suspect) return true;
    return ring.joined ? !ring.joined->contains(host.id.value)
                       : !api::is_alive_or_in_maintenance(host.state);
  });
  return missing == status.hosts.end() ? "" : missing->name;
}

QuorumRisk quorum_risk(const std::string& missing, Duration timeout, bool pacemaker_runs) {
  const auto what = "without " + missing +
                    ", quorum depends on wardomd's vote: after a restart of more than " +
                    to_text(timeout);
  const auto remedy = "start " + missing + " first, or ";
  if (pacemaker_runs)
    return {what + ", Pacemaker stops the host's guests",
            remedy + "put Pacemaker into maintenance mode and add --risk-quorum"};
  return {what + ", corosync has no quorum",
          remedy +
              "add --risk-quorum if nothing there, such as sbd or DLM, relies on it. Pacemaker "
              "does not run there"};
}

std::string why_wait(const DomainState& state, const Config& after, const Exceptions& exceptions) {
  auto why = why_undecided(state.status);
  if (why.empty()) why = why_ward_depends(state.status);
  if (why.empty()) why = why_hosts_unsettled(state.status, after, exceptions);
  return why.empty() ? why_guests_unsettled(state, after) : why;
}

std::string why_not_back(const DomainState& before, const DomainState& now,
                         const Exceptions& exceptions) {
  if (auto why = what_is_lost(before, now); !why.empty()) return why;
  using enum api::HostState;
  for (const auto& old : before.status.hosts) {
    if (!why_unhealthy(old, exceptions).empty()) continue;
    const auto host = std::ranges::find(now.status.hosts, old.id, &api::Host::id);
    // Another host's failure is not the new file's doing. The next restart waits for it.
    if (host == now.status.hosts.end() || state_is(*host, {suspect, dead, left, storage_cut}))
      continue;
    if (auto why = why_unhealthy(*host, exceptions); !why.empty()) return "as it sees it, " + why;
  }
  return why_undecided(now.status);
}

bool is_cut_off(const Status& status) {
  const auto state = status.state_of(status.self);
  return state == api::HostState::isolated || state == api::HostState::split;
}

}  // namespace wardom::push
