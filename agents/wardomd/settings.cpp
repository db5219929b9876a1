#include "agents/wardomd/settings.hpp"

#include <algorithm>
#include <iterator>
#include <random>
#include <thread>

#include "libha/adapters/power/bmc_name.hpp"
#include "libha/adapters/power/fence_agent/device_check.hpp"
#include "libha/base/proc/identity.hpp"
#include "libha/wire/level.hpp"

namespace wardom::daemon {
namespace {

// Each BMC has a thread.
constexpr std::size_t kMaxOtherPolledHosts = 256;

// The hosts of the domains that this one guards, and then those of its guardian.
std::vector<const HostConfig*> neighbours_of(const Config& config, DomainId own) {
  std::vector<const HostConfig*> hosts;
  const auto add = [&](DomainId domain) {
    std::ranges::copy(config.members(domain), std::back_inserter(hosts));
  };
  for (const auto& domain : config.domains)
    if (domain.guardian == own) add(domain.id);
  const auto* guardian = config.find_domain(config.find_domain(own)->guardian);
  if (guardian != nullptr && guardian->guardian != own) add(guardian->id);
  return hosts;
}

template <class Devices>
void add_devices(Devices& devices, const HostConfig& host, const Config& config) {
  if (host.bmc) devices.bmc_names[host.id] = bmc_name(*host.bmc);
  if (host.bmc && host.bmc->guid) devices.bmc_guids[host.id] = *host.bmc->guid;
  for (const auto& set : fence_agent::confirmed_sets(host))
    devices.outlets[host.id].push_back(fence_agent::settings_of(set, config.power_devices));
}

core::GuardSettings guard_of(const Config& config, DomainId own) {
  core::GuardSettings guard;
  guard.own = own;
  for (const auto* host : polled_hosts(config, own))
    if (host->domain != own) add_devices(guard.devices, *host, config);
  guard.outdated_record_waits = config.guests.outdated_record_waits;
  for (const auto& domain : config.domains) {
    if (domain.id == own) {
      guard.guardian = domain.guardian;
      continue;
    }
    if (domain.guardian == own) guard.wards.push_back(domain.id);
    guard.others[domain.id] = member_ids(config, domain.id);
  }
  return guard;
}

}  // namespace

std::uint64_t draw() {
  std::random_device device;
  std::uint64_t value = 0;
  while (value == 0) value = (std::uint64_t{device()} << 32) | device();
  return value;
}

std::vector<HostId> member_ids(const Config& config, DomainId domain) {
  std::vector<HostId> ids;
  for (const auto* host : config.members(domain)) ids.push_back(host->id);
  return ids;
}

std::vector<const HostConfig*> polled_hosts(const Config& config, DomainId own) {
  auto hosts = config.members(own);
  auto others = neighbours_of(config, own);
  others.resize(std::min(others.size(), kMaxOtherPolledHosts));
  hosts.insert(hosts.end(), others.begin(), others.end());
  return hosts;
}

fence_agent::SetsByHost polled_outlets(const Config& config, DomainId own) {
  fence_agent::SetsByHost sets;
  for (const auto* host : polled_hosts(config, own))
    sets[host->id] = fence_agent::confirmed_sets(*host);
  return sets;
}

unsigned parallel_starts_of(const Config& config) {
  return config.placement.parallel_starts_on(std::thread::hardware_concurrency());
}

core::MemberSettings settings_of(const Config& config, const HostConfig& self) {
  core::MemberSettings settings;
  settings.self = self.id;
  settings.domain = self.domain;
  settings.members = member_ids(config, self.domain);
  for (const auto* host : config.members(self.domain))
    if (host->bmc && host->id != self.id) settings.with_bmc.push_back(host->id);
  for (const auto* host : config.members(self.domain)) add_devices(settings, *host, config);
  settings.guard = guard_of(config, self.domain);
  settings.timing = config.timing;
  settings.config_digest = told_digest(config, self.domain);
  settings.placing.policy = config.placement.policy;
  settings.placing.waves.store_starts = config.placement.store_starts;
  settings.placing.waves.after_patience = config.placement.after_patience;
  settings.placing.cold_start = config.placement.cold_start;
  settings.placing.outdated_record_waits = config.guests.outdated_record_waits;
  for (const auto& path : config.guests.shared_paths)
    settings.placing.waves.stores.push_back(path.string());
  for (const auto* host : config.members(self.domain))
    settings.placing.labels[host->id] = host->labels;
  settings.guests = {config.isolation.response, config.guests.failures, parallel_starts_of(config),
                     config.migration.has_value()};
  if (config.migration)
    settings.guests.migration = static_cast<const core::MigrationPolicy&>(*config.migration);
  settings.guests.health = static_cast<const core::HealthPolicy&>(config.health);
  settings.guests.balance = config.balance;
  settings.guests.other_domains = config.domains.size() > 1;
  settings.guests.probes_stores = true;
  settings.stay_up = config.watchdog.stay_up;
  settings.hurry_ring = config.corosync.hurry;
  settings.ride_out = config.volume.ride_out;
  settings.majority_timeout = config.volume.majority_timeout;
  settings.speaks = wire::spoken_levels();
  settings.seed = draw();
  if (const auto identity = proc::read_identity()) settings.identity = identity.value();
  return settings;
}

BeatOptions links_of(const Config& config, const HostConfig& self) {
  BeatOptions options;
  options.port = config.beats.port;
  options.own = {self.mgmt, self.storage};
  for (const auto* host : config.members(self.domain))
    if (host->id != self.id) options.peers.push_back({host->id, {host->mgmt, host->storage}});
  for (const auto& host : config.hosts)
    if (host.domain != self.domain) options.others.push_back({host.id, {host.mgmt, host.storage}});
  return options;
}

libvirt::MigrationOptions migration_of(const Config& config, const HostConfig& self) {
  libvirt::MigrationOptions options;
  if (!config.migration) return options;
  const auto& how = *config.migration;
  options.policy = static_cast<const core::MigrationPolicy&>(how);
  for (const auto& host : config.hosts)
    for (const Link link : {Link::mgmt, Link::storage})
      if (host.id != self.id)
        options.ways[{host.id, link}] = {how.uri_of(host, link), how.data_uri_of(host, link),
                                         host.name};
  return options;
}

}  // namespace wardom::daemon
