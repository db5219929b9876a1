#include "libha/core/health/health_brakes.hpp"

#include <algorithm>

namespace wardom::core {
namespace {

bool is_called_ill(const HostRuling& host) { return host.called >= HealthState::quarantined; }

void limit_evacuations(HealthRuling& ruling, const HealthRuling& before,
                       const HasSpareRoom& has_spare_room) {
  std::vector<HostId> emptied;
  std::vector<HostRuling*> waiting;
  for (auto& host : ruling.hosts) {
    if (host.state != HealthState::evacuating) continue;
    const auto* was = before.in_force == ruling.in_force ? before.find(host.host) : nullptr;
    if (was != nullptr && was->state == HealthState::evacuating)
      emptied.push_back(host.host);
    else
      waiting.push_back(&host);
  }
  for (auto* host : waiting) {
    emptied.push_back(host->host);
    const auto room = ruling.pause == HealthPause::none ? has_spare_room(emptied) : std::nullopt;
    if (room.value_or(false)) continue;
    emptied.pop_back();
    host->state = HealthState::quarantined;
    const auto* was = before.find(host->host);
    const bool had_no_room = was != nullptr && was->brake == HealthBrake::no_room;
    host->brake = !room.has_value() && !had_no_room ? HealthBrake::paused : HealthBrake::no_room;
  }
}

}  // namespace

void apply_brakes(HealthRuling& ruling, const HealthRuling& before, std::size_t members,
                  const HasSpareRoom& has_spare_room, const std::vector<HostId>& awaiting_repair) {
  const auto counts = [&](const HostRuling& host) {
    return is_called_ill(host) && !std::ranges::contains(awaiting_repair, host.host);
  };
  const auto ill = static_cast<std::size_t>(std::ranges::count_if(ruling.hosts, counts));
  for (auto& host : ruling.hosts) {
    if (3 * ill > members && is_called_ill(host)) {
      host.state = HealthState::watch;
      host.brake = HealthBrake::too_many;
      host.sheds = false;
    }
    if (host.probation) host.state = std::max(host.state, HealthState::quarantined);
  }
  limit_evacuations(ruling, before, has_spare_room);
}

bool is_refuge(const HealthRuling& ruling, HostId from, HostId to, HealthState reported) {
  const auto* source = ruling.find(from);
  const auto limit =
      std::max(source == nullptr ? HealthState::unknown : source->called, HealthState::quarantined);
  const auto* target = ruling.find(to);
  // What a host reports counts in full until it is known to be shared.
  if (target == nullptr) return reported < limit;
  const bool excused = target->brake == HealthBrake::shared;
  return std::max({target->called, target->state, excused ? HealthState::unknown : reported}) <
         limit;
}

}  // namespace wardom::core
