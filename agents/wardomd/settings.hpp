// What the core and the adapters are told of wardom.toml.
#pragma once

#include <cstdint>
#include <vector>

#include "libha/adapters/cluster/net/udp_beats.hpp"
#include "libha/adapters/libvirt/hypervisor.hpp"
#include "libha/adapters/power/fence_agent/agent_outlets.hpp"
#include "libha/config/config.hpp"
#include "libha/core/member/member_settings.hpp"

namespace wardom::daemon {

// A random number other than 0.
std::uint64_t draw();

std::vector<HostId> member_ids(const Config& config, DomainId domain);
// Whose power devices a host of that domain may read: its members', its wards' and its guardian's.
std::vector<const HostConfig*> polled_hosts(const Config& config, DomainId own);
fence_agent::SetsByHost polled_outlets(const Config& config, DomainId own);
unsigned parallel_starts_of(const Config& config);
core::MemberSettings settings_of(const Config& config, const HostConfig& self);
BeatOptions links_of(const Config& config, const HostConfig& self);
libvirt::MigrationOptions migration_of(const Config& config, const HostConfig& self);

}  // namespace wardom::daemon
