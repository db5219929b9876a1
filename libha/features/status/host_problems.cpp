#include "libha/features/status/host_problems.hpp"

#include <string>

#include "libha/features/status/overview.hpp"

namespace wardom::daemon {
namespace {

bool lives_unheard(const core::HostView& host) {
  return host.judged.state == core::HostState::isolated ||
         host.judged.state == core::HostState::split;
}

bool is_in_ring(const Sight& sight, const core::HostView& host) {
  return sight.loop.member().evidence().of(host.host).daemon_in_ring;
}

}  // namespace

core::Power power_of(const Sight& sight, const core::HostView& host) {
  if (host.host == sight.self.id) return core::Power::on;
  if (sight.overview != nullptr)
    if (const auto power = sight.overview->power(sight, host.host)) return *power;
  return host.power_known ? host.power : core::Power::unknown;
}

core::ProblemId dead_host_problem(Proof proof, core::Power power, bool runs) {
  if (runs)
    return proof == Proof::released ? "host-dead/released"_problem : "host-dead/runs"_problem;
  if (power == core::Power::unknown) return "host-dead"_problem;
  return power == core::Power::on ? "host-dead/on"_problem : "host-dead/off"_problem;
}

std::optional<core::Problem> host_problem(const Sight& sight, const core::HostView& host,
                                          core::Problem judged) {
  const auto state = host.judged.state;
  if (state == core::HostState::mgmt_lost || state == core::HostState::storage_lost) return {};
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  judged.arguments.emplace_back("port", sight.config.beats.port);
  if (state == core::HostState::storage_cut && member.lock(now).decider == sight.self.id)
    judged.id = "host-storage-cut/decider"_problem;
  if (lives_unheard(host) && is_in_ring(sight, host))
    judged.id = state == core::HostState::split ? "host-split/in-ring"_problem
                                                : "host-isolated/in-ring"_problem;
  if (state != core::HostState::dead) return judged;
  if (host.proof != Proof::none) judged.arguments.emplace_back("proof", core::to_text(host.proof));
  const auto& seen = member.evidence().of(host.host);
  auto power = power_of(sight, host);
  // Only the decider is sure to have read the power since it went off.
  if (host.proof == Proof::power_off && power == core::Power::on &&
      member.lock(now).decider != sight.self.id)
    power = core::Power::unknown;
  judged.id = seen.heard_booting(now, sight.config.timing)
                  ? "host-dead/booting"_problem
                  : dead_host_problem(host.proof, power, host.mgmt || host.storage);
  return judged;
}

std::optional<core::Problem> blocked_beats_problem(const Sight& sight,
                                                   const std::vector<core::HostView>& hosts) {
  bool blocked = false;
  for (const auto& host : hosts) {
    if (host.host != sight.self.id && (host.mgmt || host.storage)) return std::nullopt;
    blocked = blocked || (lives_unheard(host) && is_in_ring(sight, host));
  }
  if (!blocked) return std::nullopt;
  return core::Problem{"heartbeats-blocked"_problem,
                       core::about(sight.self.id),
                       {{"port", sight.config.beats.port}}};
}

}  // namespace wardom::daemon
