#include "libha/core/model/replicas.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::core {
namespace {

bool only_peer_has_data(const ResourceState& one) {
  return one.connected && one.peer_disk == ReplicaDisk::up_to_date &&
         one.disk <= ReplicaDisk::outdated;
}

bool peer_misses_writes(const ResourceState& one) {
  return one.disk == ReplicaDisk::up_to_date && !is_in_sync(one) &&
         (one.primary ||
          (one.connected && one.peer_disk && one.peer_disk <= ReplicaDisk::outdated));
}

bool peer_has_all_writes(const ResourceState& one) {
  return is_in_sync(one) || (only_peer_has_data(one) && !one.misconfigured);
}

}  // namespace

bool is_replicated(const GuestEntry& entry) { return need::has_kind(entry.needs, need::kDrbd); }

std::vector<std::string> resources_of(const GuestEntry& entry) {
  return need::names(entry.needs, need::kDrbd);
}

std::vector<HostId> replica_hosts(const GuestEntry& entry) {
  std::vector<HostId> hosts;
  for (const auto& id : need::names(entry.needs, need::kReplicaHost))
    std::from_chars(id.data(), id.data() + id.size(), hosts.emplace_back().value);
  std::ranges::sort(hosts);
  return hosts;
}

std::optional<std::vector<HostId>> current_hosts(const GuestEntry& entry, const Replicas& record) {
  if (!is_replicated(entry)) return std::nullopt;
  const auto resources = resources_of(entry);
  const bool applies = std::ranges::find_first_of(resources, record.resources) != resources.end();
  return applies ? record.current : std::vector<HostId>{};
}

std::vector<HostId> hosts_with_data(const GuestEntry& entry) {
  return current_hosts(entry, entry.replicas).value_or(std::vector<HostId>{});
}

bool lacks_current_copy(const GuestEntry& entry, HostId host) {
  const auto current = current_hosts(entry, entry.replicas);
  return current && !std::ranges::contains(*current, host);
}

bool has_only_copy(const GuestEntry& entry, HostId host) {
  return current_hosts(entry, entry.replicas) == std::vector{host};
}

std::string why_no_current_copy(const GuestEntry& entry, HostId host) {
  if (!lacks_current_copy(entry, host)) return {};
  const auto current = hosts_with_data(entry);
  if (current.empty())
    return "no copy of its disks is known to be current, since DRBD has been neither connected "
           "nor primary; see `drbdadm status`";
  return host_text(host) + " has no current copy of its disks, which are on " + hosts_text(current);
}

// Two that differ have one version only if a write was lost, and was read before that.
const Replicas& newer_of(const Replicas& one, const Replicas& other) {
  if (one.version != other.version) return one.version > other.version ? one : other;
  return one.current.size() <= other.current.size() ? one : other;
}

void record_replicas(GuestEntry& own, Replicas changed) {
  const auto& before = own.replicas.version;
  changed.version = {std::max(before.generation, own.generation), before.count + 1};
  own.replicas = std::move(changed);
}

bool is_in_sync(const ResourceState& resource) {
  return resource.connected && resource.replicates && !resource.misconfigured &&
         resource.disk == ReplicaDisk::up_to_date && resource.peer_disk == ReplicaDisk::up_to_date;
}

bool shows_current_copy(const ResourceState& resource) {
  return peer_has_all_writes(resource) || peer_misses_writes(resource);
}

// A host that the record does not name cannot tell by its own disk that it is current: DRBD calls
// that up to date from the loss of the link until the next connection.
std::vector<HostId> judge_replicas(const std::vector<ResourceState>& resources,
                                   const std::vector<HostId>& recorded, HostId self, HostId peer,
                                   bool may_add) {
  const auto all = [&](auto holds) { return std::ranges::all_of(resources, holds); };
  const auto any = [&](auto holds) { return std::ranges::any_of(resources, holds); };
  const bool begins = recorded.empty() && may_add && all(shows_current_copy);
  const bool had_self = begins || std::ranges::contains(recorded, self);
  const bool had_peer = begins || std::ranges::contains(recorded, peer);
  std::vector<HostId> current;
  if ((had_self && !any(only_peer_has_data)) || (may_add && all(is_in_sync)))
    current.push_back(self);
  if ((had_peer && !(had_self && any(peer_misses_writes))) || (may_add && all(peer_has_all_writes)))
    current.push_back(peer);
  std::erase(current, kNoHost);
  std::ranges::sort(current);
  return current;
}

}  // namespace wardom::core
