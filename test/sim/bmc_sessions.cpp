// The sessions that daemons hold with BMCs, and the check of their number.
#include <algorithm>
#include <string>

#include "libha/core/member/bmc_roster.hpp"
#include "test/sim/world.hpp"

namespace wardom::sim {

void Hands::open_session(HostId address) {
  if (sessions.insert(address).second)
    domain.most_sessions = std::max(domain.most_sessions, domain.sessions_with(address));
}

void Hands::release(HostId address) {
  sessions.erase(address);
  if (domain.options.planted != Planted::guid_read_once) guids.erase(address);
}

std::size_t Domain::sessions_with(HostId address) const {
  return static_cast<std::size_t>(std::ranges::count_if(hosts, [&](const auto& host) {
    return host->loop && host->hands->sessions.contains(address);
  }));
}

// TwoSessions. While faults last, hosts may see different lines, so this is for the time after.
// Beats of format level 1 do not tell of sessions: every host may ask a silent decider's BMC.
std::string Domain::crowded_bmc() const {
  if (std::ranges::any_of(hosts, [](const auto& host) {
        return host->loop && host->loop->member().level() == kFirstLevel &&
               host->loop->member().lock(host->loop->now().at).asks;
      }))
    return {};
  for (const auto& host : hosts)
    if (const auto count = sessions_with(host->id); count > core::kPollersPerBmc)
      return "TwoSessions: the BMC of host " + std::to_string(host->id.value) + " has " +
             std::to_string(count) + " sessions";
  return {};
}

}  // namespace wardom::sim
