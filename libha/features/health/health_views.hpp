// The health of the domain's hosts for people and agents: what the core makes of it, joined with
// the findings in words from the hosts' reports. Reads the daemon's state; changes nothing.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "libha/api/health.hpp"
#include "libha/api/hosts.hpp"
#include "libha/control/relay/relay.hpp"
#include "libha/features/request_parts.hpp"

namespace wardom::daemon {

// As `wardomctl health` has it of all hosts, without the plans for their guests.
api::Health domain_health(const Sight& sight);
// The same of this host alone, with all its findings and its sources.
api::Health own_health(const Sight& sight, bool with_plan = false);
// The command "health". One host is asked itself; if it is silent, what is known here is shown.
void show_health(const Sight& sight, Relay* relay, const Call<api::GetHealth>& call);

std::map<HostId, core::HealthView> health_by_host(const Sight& sight);
// For HostGuard.
api::HealthHere health_here(const Sight& sight);
// Hosts that are ill, with what is done or would be, and the causes that hosts share.
void add_health_problems(const Sight& sight, std::vector<core::Problem>& list);
// For `why`; none of a host that is healthy or unknown.
std::vector<std::string> health_facts(const Sight& sight, HostId host);

}  // namespace wardom::daemon
