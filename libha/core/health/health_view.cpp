#include "libha/core/health/health_view.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "libha/core/base/host_text.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/health/health_summary.hpp"

namespace wardom::core {
namespace {

const char* shared_origin(Component component) {
  switch (component) {
    case Component::fan:
    case Component::temperature:
    case Component::cpu:
      return "the room's cooling";
    case Component::power:
    case Component::voltage:
      return "a power feed";
    case Component::network:
    case Component::bmc:
      return "a switch";
    case Component::disk:
      return "the store or the room's cooling";
    case Component::storage:
    case Component::filesystem:
      return "the store";
    case Component::memory:
    case Component::pcie:
    case Component::load:
    case Component::service:
    case Component::host:
      break;
  }
  return "something that they share";
}

SharedCause shared_cause(const HealthRuling& ruling, Component component) {
  constexpr std::size_t kMostHostsNamed = 8;
  SharedCause cause{component};
  for (const auto& host : ruling.hosts)
    if (host.shared.test(static_cast<std::size_t>(component))) cause.hosts.push_back(host.host);
  const auto count = cause.hosts.size();
  const auto who = count > kMostHostsNamed ? std::to_string(count) + " hosts"
                   : count > 1             ? hosts_text(cause.hosts)
                                           : std::string("other hosts");
  cause.what = who + (count > 1 ? " have " : " had ") + to_text(component) +
               " findings at the same time, so the cause is taken to be " +
               shared_origin(component);
  return cause;
}

std::string pause_text(HealthPause pause) {
  return pause == HealthPause::split ? "no migration begins while the domain is split"
                                     : "no migration begins during a recovery";
}

std::string lack_of_room_text(const Board& board, HostId ill, const HealthRuling& ruling) {
  std::vector<HostId> unfit;
  std::size_t fit = 0;
  for (const HostId host : board.members()) {
    if (host == ill) continue;
    const auto& table = board.table(host);
    const auto* ruled = ruling.find(host);
    if ((table.record.maintenance && table.record.maintenance->on) ||
        (ruled != nullptr && ruled->state == HealthState::evacuating) ||
        board.verdict_on(host, table.writer) != nullptr)
      unfit.push_back(host);
    else
      ++fit;
  }
  if (fit >= 2) return "the other hosts that are fit would have no room for one more failure";
  return "fewer than two other hosts are fit" +
         (unfit.empty() ? ""
                        : " (in maintenance, being evacuated or dead: " + hosts_text(unfit) + ")");
}

std::string brake_text(const Board& board, const HostRuling& host, const HealthRecord& record,
                       const HealthRuling& ruling) {
  switch (host.brake) {
    case HealthBrake::settling:
      return "it waits a few readings to see whether other hosts show the same";
    case HealthBrake::shared:
      for (const auto& cause : record.causes)
        if (cause.may_be_shared && host.shared.test(static_cast<std::size_t>(cause.component)))
          return shared_cause(ruling, cause.component).what;
      break;
    case HealthBrake::too_many:
      return "over a third of the domain's hosts are ill, so Wardom only reports them";
    case HealthBrake::no_room:
      return "it keeps its guests, since " + lack_of_room_text(board, host.host, ruling) +
             "; `wardomctl host maintenance on " + host_text(host.host) +
             "` empties it all the same";
    case HealthBrake::paused:
      return ruling.pause == HealthPause::none
                 ? "it waits for the decider to see whether the others have room"
                 : pause_text(ruling.pause);
    case HealthBrake::none:
      break;
  }
  const bool migrates = host.state == HealthState::evacuating || host.sheds;
  return migrates && ruling.pause != HealthPause::none ? pause_text(ruling.pause) : std::string();
}

// The cause that the host's state is from; failing that, the gravest.
std::string why_text(const HostRuling& host, const HealthRecord& record) {
  if (host.probation && host.called < HealthState::quarantined) {
    const auto minutes = std::chrono::ceil<std::chrono::minutes>(record.probation.left).count();
    return "it has come back from a failure, and is on probation for up to " +
           (minutes > 120 ? std::to_string((minutes + 59) / 60) + " h"
                          : std::to_string(minutes) + " min");
  }
  if (record.causes.empty()) return {};
  const auto own = std::ranges::find(record.causes, host.component, &HealthCause::component);
  const bool counts = own != record.causes.end() && host.called >= HealthState::quarantined;
  return cause_text(counts ? *own : record.causes.front());
}

std::string why_not_in_force(const Board& board, HealthMode mode) {
  if (mode != HealthMode::act) return std::string("health.mode is \"") + to_text(mode) + '"';
  const auto& decision = board.decision(board.newest_decision().host).record;
  if (decision.disarmed) return "the domain is disarmed";
  if (decision.health.cautious != kNoHost)
    return "health.mode is not \"act\" on " + host_text(decision.health.cautious);
  return "health.mode is not \"act\" on the host that decides";
}

void show_ruling(HealthView& view, const HealthRecord& record, const Board& board) {
  const auto& ruling = standing_ruling(board);
  const auto* host = ruling.find(view.host);
  if (host == nullptr) {
    view.state = std::min(view.reported, HealthState::watch);
    if (view.state < view.reported) view.brake = "the decider has not ruled on it";
    return;
  }
  view.state = host->state;
  view.probation = host->probation;
  view.sheds = host->sheds;
  view.why = why_text(*host, record);
  view.brake = brake_text(board, *host, record, ruling);
}

// Of what a silent host has reported, only the latched causes are known to last.
HealthView view_host_health(HostId host, const HealthRecord& record, bool heard, const Board& board,
                            HealthMode mode) {
  const auto& ruling = standing_ruling(board);
  const auto latched = std::ranges::find_if(record.causes, &HealthCause::latched);
  HealthView view{host};
  view.latched = latched != record.causes.end();
  if (view.latched) view.reported = latched->calls_for;
  if (heard) view.reported = reported_state(record);
  view.state = view.reported;
  view.cleared = record.cleared;
  if (view.reported >= HealthState::watch) view.why = cause_text(record.causes.front());
  if (board.level() < kSecondLevel) {
    if (view.state >= HealthState::quarantined || mode == HealthMode::act)
      view.brake = "nothing is done until the domain has risen to format level 2";
    return view;
  }
  view.in_force = ruling.in_force && mode == HealthMode::act;
  show_ruling(view, record, board);
  const bool matters = view.state >= HealthState::quarantined || mode == HealthMode::act;
  if (!view.in_force && matters)
    view.brake += (view.brake.empty() ? "" : "; ") + why_not_in_force(board, mode);
  return view;
}

enum class HealthMeasure : std::uint8_t { none, withheld, quarantine, shedding, evacuation };

// What is told again when it changes. A wait that ends by itself is no news.
std::pair<HealthMeasure, HealthBrake> measure_of(const HostRuling* host) {
  if (host == nullptr) return {HealthMeasure::none, HealthBrake::none};
  if (host->state == HealthState::evacuating) return {HealthMeasure::evacuation, HealthBrake::none};
  const bool passes = host->brake == HealthBrake::settling || host->brake == HealthBrake::paused;
  const auto brake = passes ? HealthBrake::none : host->brake;
  if (host->sheds) return {HealthMeasure::shedding, brake};
  if (host->state == HealthState::quarantined) return {HealthMeasure::quarantine, brake};
  return {brake == HealthBrake::none ? HealthMeasure::none : HealthMeasure::withheld, brake};
}

std::string measure_text(HealthMeasure measure, bool in_force) {
  switch (measure) {
    case HealthMeasure::evacuation:
      return in_force ? "is being evacuated, and its guests leave it live"
                      : "would be evacuated, and its guests would leave it live";
    case HealthMeasure::shedding:
      return in_force ? "is quarantined, and sheds its busiest guest"
                      : "would be quarantined, and would shed its busiest guest";
    case HealthMeasure::quarantine:
      return in_force ? "is quarantined, and is given guests last"
                      : "would be quarantined, and would be given guests last";
    case HealthMeasure::withheld:
      return "is left as it is";
    case HealthMeasure::none:
      break;
  }
  return {};
}

}  // namespace

const HealthRuling& standing_ruling(const Board& board) {
  return board.decision(board.newest_decision().host).record.health;
}

bool is_ill(const Board& board, HostId host) {
  const auto& ruling = standing_ruling(board);
  const auto* ruled = ruling.find(host);
  if (ruled != nullptr && std::max(ruled->called, ruled->state) >= HealthState::quarantined)
    return true;
  const auto& record = board.table(host).record.health;
  if (!record) return false;
  // A host that has relapsed keeps its own guests away for longer, and is to get no others.
  const bool convalesces = ruling.in_force && record->evacuation.phase == EvacuationPhase::away;
  return convalesces || reported_state(*record) >= HealthState::quarantined ||
         record->probation.left.count() > 0;
}

DomainHealth view_health(const Board& board, HostId self, HealthMode mode,
                         const std::optional<HealthRecord>& own,
                         const std::function<bool(HostId)>& is_heard) {
  DomainHealth health;
  if (mode == HealthMode::off) {
    for (const HostId host : board.members()) health.hosts.push_back({host});
    return health;
  }
  const HealthRecord none;
  for (const HostId host : board.members()) {
    const auto& record = host == self ? own : board.table(host).record.health;
    const bool heard = host == self || is_heard(host);
    health.hosts.push_back(view_host_health(host, record ? *record : none, heard, board, mode));
  }
  for (std::size_t bit = 0; bit < kComponentCount; ++bit)
    if (auto cause = shared_cause(standing_ruling(board), static_cast<Component>(bit));
        cause.hosts.size() > 1)
      health.shared.push_back(std::move(cause));
  return health;
}

std::string ruling_news(const Board& board, HostId host, const HealthRecord& record,
                        const HealthRuling& before, const HealthRuling& now) {
  const auto* ruled = now.find(host);
  const auto was = measure_of(before.find(host));
  const auto is = measure_of(ruled);
  if (was == is && (before.in_force == now.in_force || is.first <= HealthMeasure::withheld))
    return {};
  if (is.first == HealthMeasure::none) {
    if (was.first == HealthMeasure::withheld || !before.in_force) return {};
    return std::string(was.first == HealthMeasure::evacuation ? "is no longer being evacuated"
                                                              : "is no longer quarantined") +
           (record.reporting ? "" : ": its health is unknown until wardom-health reports");
  }
  auto text = measure_text(is.first, now.in_force) + ": " + why_text(*ruled, record);
  if (const auto brake = brake_text(board, *ruled, record, now); !brake.empty())
    text += "; " + brake;
  return text;
}

}  // namespace wardom::core
