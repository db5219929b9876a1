#include "libha/core/member/absent_hosts.hpp"

#include <algorithm>
#include <string>

#include "libha/core/detect/liveness.hpp"
#include "libha/core/model/guest_life.hpp"

namespace wardom::core {
namespace {

// A guest that is held by a host without wardomd runs on. A host that has left runs none.
std::vector<std::string> stranded_guests(const Board& board, const HostView& host) {
  std::vector<std::string> names;
  const bool left = host.judged.state == HostState::left;
  if (!left && host.judged.state != HostState::daemon_down) return names;
  for (const auto& [guest, facts] : board.guests()) {
    const auto is_held_elsewhere = [&](const Claim& claim) {
      return claim.host != host.host && is_active(claim.entry->phase) &&
             !holder_is_dead(board, claim);
    };
    if (!kept_running_by_wardom(facts) || std::ranges::any_of(facts.claims, is_held_elsewhere))
      continue;
    for (const auto& claim : facts.claims) {
      const auto& entry = *claim.entry;
      if (claim.host == host.host && entry.holder == host.incarnation && is_active(entry.phase) &&
          (left || entry.phase != GuestPhase::holding))
        names.push_back(entry.name);
    }
  }
  return names;
}

}  // namespace

bool is_removed(const Evidence& evidence, const Board& board, Instant now) {
  const HostId self = evidence.self();
  const auto& directory = evidence.directory();
  // A host that is being added again is heard before the directory has it.
  return board.retirements().contains(self) && !directory.empty() &&
         !std::ranges::contains(directory, self) &&
         std::ranges::none_of(evidence.members(), [&](HostId host) {
           return host != self && evidence.of(host).heard(now, evidence.timing());
         });
}

void add_absent_host_problems(std::vector<Problem>& list, const Board& board,
                              const std::vector<HostView>& hosts) {
  const auto is_upgraded = [&](const HostView& host) {
    return host.speaks && host.speaks->newest > board.level();
  };
  const bool upgrade_waits = std::ranges::any_of(hosts, is_upgraded);
  for (const auto& host : hosts) {
    const auto state = host.judged.state;
    if (const auto names = stranded_guests(board, host); !names.empty())
      list.push_back(
          {state == HostState::left ? "guest-stranded/left"_problem : "guest-stranded"_problem,
           about_guests(names),
           {{"owner", host.host}}});
    if (upgrade_waits && host.speaks && host.speaks->newest == board.level() &&
        (state == HostState::dead || state == HostState::left))
      list.push_back({"older-release/absent"_problem, about(host.host)});
  }
}

}  // namespace wardom::core
