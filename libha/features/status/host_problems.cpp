#include "libha/features/status/host_problems.hpp"

#include <string>

#include "libha/base/text/firewall.hpp"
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

std::string blocked_beats_remedy(const Sight& sight) {
  return "corosync gets through, so " + open_beat_port_text(sight.config.beats.port) +
         "; if it is open, compare the hosts' wardom.toml and key";
}

}  // namespace

core::Power power_of(const Sight& sight, const core::HostView& host) {
  if (host.host == sight.self.id) return core::Power::on;
  if (sight.overview != nullptr)
    if (const auto power = sight.overview->power(sight, host.host)) return *power;
  return host.power_known ? host.power : core::Power::unknown;
}

const char* dead_host_remedy(Proof proof, core::Power power, bool runs) {
  if (runs && proof == Proof::released)
    return "restore its path to the state volume: it rejoins by itself, without its old guests";
  if (runs)
    return "it still runs, and may not run protected guests until it is rebooted: reboot it";
  switch (power) {
    case core::Power::on:
      return "its power is on: if it is not booting, look at its console and reset it; it rejoins "
             "by itself, without its old guests";
    case core::Power::off:
      return "repair it and power it on: it rejoins by itself, without its old guests";
    case core::Power::unknown:
      break;
  }
  return "repair it and see that it boots: it rejoins by itself, without its old guests";
}

std::optional<core::Problem> host_problem(const Sight& sight, const core::HostView& host,
                                          core::Problem judged) {
  const auto state = host.judged.state;
  if (state == core::HostState::mgmt_lost || state == core::HostState::storage_lost) return {};
  const auto now = sight.loop.now().at;
  const auto& member = sight.loop.member();
  judged.scope = core::Scope::viewpoint;
  // The host itself cannot see that, and most others read its slot seldom.
  if (state == core::HostState::storage_cut && member.lock(now).decider == sight.self.id)
    judged.scope = core::Scope::host;
  if (lives_unheard(host) && is_in_ring(sight, host))
    judged.remedy = blocked_beats_remedy(sight);
  else if (lives_unheard(host) || state == core::HostState::unknown)
    judged.remedy += "; " + check_beat_port_text(sight.config.beats.port);
  if (state != core::HostState::dead) return judged;
  judged.scope = core::Scope::domain;
  if (host.proof != Proof::none)
    judged.what += std::string(" (proof: ") + core::to_text(host.proof) + ")";
  const auto& seen = member.evidence().of(host.host);
  auto power = power_of(sight, host);
  // Only the decider is sure to have read the power since it went off.
  if (host.proof == Proof::power_off && power == core::Power::on &&
      member.lock(now).decider != sight.self.id)
    power = core::Power::unknown;
  judged.remedy = seen.heard_booting(now, sight.config.timing)
                      ? "it has booted, and rejoins once its wardom-keeper has the state volume; "
                        "if this lasts, run `wardomctl status` there"
                      : dead_host_remedy(host.proof, power, host.mgmt || host.storage);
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
  return core::Problem{
      "isolated: it hears no other host on either link, but is in a ring with them",
      sight.self.name, blocked_beats_remedy(sight)};
}

}  // namespace wardom::daemon
