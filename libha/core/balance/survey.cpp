#include "libha/core/balance/survey.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/base/second_level.hpp"
#include "libha/core/detect/judge.hpp"
#include "libha/core/detect/liveness.hpp"
#include "libha/core/health/health_view.hpp"
#include "libha/core/migration/windows.hpp"
#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::core {
namespace {

// A dead host's guest that has no new host by then fits nowhere, and holds balancing back no more.
constexpr Duration kRecoveryExpectedWithin = std::chrono::minutes{10};
constexpr std::uint64_t kUnknownLinkMib = 112;  // 1 Gbit/s
constexpr Duration kUsualMigrationOverhead = std::chrono::seconds{1};

bool is_kept_running_there(const GuestEntry& entry) {
  return entry.phase == GuestPhase::holding && entry.wanted == Wanted::running &&
         entry.manager == Manager::wardom;
}

// Completes "it ..."; nullptr: nothing in its entry keeps it on its host.
const char* why_it_stays(const GuestEntry& entry) {
  if (entry.pinned) return "is pinned";
  if (entry.manager != Manager::wardom) return "is Pacemaker's";
  if (entry.wanted != Wanted::running || entry.parting) return "is being stopped";
  if (!entry.up) return "is starting";
  if (need::has_kind(entry.needs, need::kDevices)) return "has a device of a pool";
  if (disk_host(entry) != kNoHost || !entry.waived.empty() ||
      need::has_kind(entry.needs, need::kSuspended))
    return "uses what only its host has";
  return nullptr;
}

}  // namespace

std::string hold_text(BalanceHold hold) {
  switch (hold) {
    case BalanceHold::none:
      break;
    case BalanceHold::off:
      return "balance.mode is \"off\" in wardom.toml";
    case BalanceHold::first_level:
      return "the domain has not risen to format level 2; upgrade all of its hosts";
    case BalanceHold::no_migration:
      return "wardom.toml has no [migration]; add it on every host";
    case BalanceHold::no_decider:
      return "no host decides";
    case BalanceHold::disarmed:
      return "the domain is disarmed";
    case BalanceHold::split:
      return "the domain is split";
    case BalanceHold::recovery:
      return "guests are being recovered";
    case BalanceHold::inquiry:
      return "a host is silent or cut off";
    case BalanceHold::evacuation:
      return "a host is being evacuated, or its guests are coming back";
    case BalanceHold::window:
      return "no window of migration.windows is open";
    case BalanceHold::figures:
      return "fewer than two hosts report their guests' load; is wardom-health running?";
  }
  return {};
}

// ---- holds --------------------------------------------------------------------------------------

void BalanceSurvey::observe(Instant now) {
  if (std::exchange(observed_revision_, board_.revision()) == board_.revision()) return;
  for (const auto& [host, verdict] : board_.verdicts())
    if (auto& death = deaths_[host]; death.boot != verdict.incarnation)
      death = {verdict.incarnation, now};
}

BalanceHold BalanceSurvey::hold(Now now) const {
  return policy_.mode == BalanceMode::off ? BalanceHold::off : hold_in_any_mode(now);
}

BalanceHold BalanceSurvey::hold_in_any_mode(Now now) const {
  const auto* leading = board_.leading_decision();
  if (leading == nullptr) return BalanceHold::no_decider;
  if (board_.level() < kSecondLevel) return BalanceHold::first_level;
  if (!leading->groups.empty()) return BalanceHold::split;
  if (recovers(*leading, now.at)) return BalanceHold::recovery;
  if (inquires(now.at)) return BalanceHold::inquiry;
  if (evacuates()) return BalanceHold::evacuation;
  const auto reports = [&](HostId host) {
    return capacity_.demands().fresh(host, now.at) != nullptr;
  };
  if (std::ranges::count_if(board_.members(), reports) < 2) return BalanceHold::figures;
  if (leading->disarmed) return BalanceHold::disarmed;
  if (!migrates_) return BalanceHold::no_migration;
  const bool open =
      time_until_open(planner_.policy().windows, clock_, now.wall) == Duration::zero();
  return open ? BalanceHold::none : BalanceHold::window;
}

bool BalanceSurvey::recovers(const Decision& leading, Instant now) const {
  const auto restarts = [](const Assignment& one) { return is_recovery(one.cause); };
  if (leading.looks_back || std::ranges::any_of(leading.assignments, restarts)) return true;
  const auto awaits_host = [&](const GuestEntry& entry) {
    const auto* newest = newest_claim(entry.guest);
    return is_kept_running_there(entry) && newest != nullptr && is_dead(*newest) &&
           is_active(newest->entry->phase);
  };
  return !leading.disarmed && std::ranges::any_of(deaths_, [&](const auto& death) {
    return now - death.second.known_since < kRecoveryExpectedWithin &&
           std::ranges::any_of(board_.table(death.first).record.guests, awaits_host);
  });
}

bool BalanceSurvey::inquires(Instant now) const {
  return std::ranges::any_of(evidence_.members(), [&](HostId host) {
    if (host == evidence_.self()) return false;
    const bool dead = board_.verdict_on(host, evidence_.of(host).incarnation()) != nullptr;
    const auto state = judge(evidence_, host, dead, true, now).state;
    return state == HostState::suspect || state == HostState::isolated ||
           state == HostState::split || state == HostState::storage_cut;
  });
}

bool BalanceSurvey::evacuates() const {
  const bool health_acts = standing_ruling(board_).in_force;
  return std::ranges::any_of(board_.members(), [&](HostId host) {
    const auto& kept = board_.table(host);
    const auto& table = kept.record;
    const auto health = health_acts && table.health ? table.health->evacuation : HealthEvacuation{};
    const bool returns =
        table.maintenance ? !table.maintenance->on : health.phase == EvacuationPhase::returning;
    const bool leaves = table.maintenance || health.phase == EvacuationPhase::leaving;
    const auto has_to_go = [&](const GuestEntry& entry) {
      return is_kept_running_there(entry) && (leaves || entry.guest == health.shedding);
    };
    if (!returns && !leaves && health.shedding.is_zero()) return false;
    return board_.verdict_on(host, kept.writer) == nullptr &&
           (returns || std::ranges::any_of(table.guests, has_to_go));
  });
}

HostId BalanceSurvey::cautious(Instant now) const {
  for (const HostId host : board_.members())
    if (const auto* told = capacity_.demands().fresh(host, now);
        told != nullptr && told->mode != BalanceMode::act)
      return host;
  return kNoHost;
}

bool BalanceSurvey::in_force(Instant now) const {
  return policy_.mode == BalanceMode::act && cautious(now) == kNoHost;
}

// ---- the scene ----------------------------------------------------------------------------------

// Load is no illness: it is what balancing is for.
bool BalanceSurvey::is_well(HostId host) const {
  const auto& record = board_.table(host).record.health;
  const auto of_load = [](const HealthCause& cause) { return cause.component == Component::load; };
  return !is_ill(board_, host) && (!record || std::ranges::all_of(record->causes, of_load));
}

SceneHost BalanceSurvey::scene_host(Candidate candidate, Instant now) const {
  SceneHost host{std::move(candidate)};
  const HostId id = host.candidate.host;
  host.ill = is_ill(board_, id) || host.candidate.last_choice;
  if (const auto* told = capacity_.demands().fresh(id, now)) {
    host.known = board_.table(id).known();
    host.other_cpu = told->other_cpu;
    host.memory_pressure = told->memory_pressure;
  }
  const auto& links = board_.table(id).record.link_mib;
  // Which interface the guests use is not known: it is taken to be as fast as the faster link.
  host.network_kib_per_second = static_cast<std::uint32_t>(std::min<std::uint64_t>(
      std::uint64_t{std::ranges::max(links)} << 10U, std::numeric_limits<std::uint32_t>::max()));
  std::uint64_t mib = planner_.policy().link_rate_mib;
  if (mib == 0) mib = links.at(static_cast<std::size_t>(planner_.policy().link));
  if (mib == 0) mib = kUnknownLinkMib;
  host.pace = {(mib << 20U) * (100 - planner_.policy().reserve_percent) / 100,
               kUsualMigrationOverhead};
  return host;
}

BalanceScene BalanceSurvey::scene(Instant now) const {
  BalanceScene scene{policy_, capacity_.settings().policy, planner_.policy()};
  std::map<HostId, std::uint64_t> traffic;  // has every host of the scene
  for (auto& candidate : capacity_.candidates(now)) {
    traffic[candidate.host] = 0;
    scene.hosts.push_back(scene_host(std::move(candidate), now));
  }
  scene.guests.reserve(board_.guests().size());
  for (const auto& [guest, facts] : board_.guests()) {
    const auto* newest = facts.newest();
    if (newest == nullptr || !traffic.contains(newest->host) || is_dead(*newest)) continue;
    const auto& entry = *newest->entry;
    if (entry.phase != GuestPhase::holding || entry.wanted != Wanted::running) continue;
    SceneGuest one{seeker_of(entry, entry), newest->host};
    capacity_.groups().introduce(one.seeker, capacity_.settings().labels);
    one.movable = why_it_stays(entry) == nullptr && !entry.hand_over && facts.standing.empty();
    if (const auto told = capacity_.demands().fresh(guest, one.host, now)) {
      one.demand = told->demand;
      one.seeker.cpu = told->demand.cpu;
      one.here_for = told->here_for;
      traffic[one.host] += told->demand.network_kib_per_second;
    }
    if (traffic.contains(entry.recovered_from) && is_well(entry.recovered_from))
      one.home = entry.recovered_from;
    scene.guests.push_back(std::move(one));
  }
  for (auto& host : scene.hosts)  // there the guests' network is a faster one
    if (traffic[host.candidate.host] > host.network_kib_per_second) host.network_kib_per_second = 0;
  return scene;
}

// ---- single moves -------------------------------------------------------------------------------

bool BalanceSurvey::is_dead(const Claim& claim) const {
  return board_.verdict_on(claim.host, claim.entry->holder) != nullptr;
}

const Claim* BalanceSurvey::newest_claim(GuestId guest) const {
  const auto found = board_.guests().find(guest);
  return found == board_.guests().end() ? nullptr : found->second.newest();
}

// Also while another host claims it as incoming.
const GuestEntry* BalanceSurvey::held_on(GuestId guest, HostId host) const {
  const auto found = board_.guests().find(guest);
  if (found == board_.guests().end()) return nullptr;
  for (const auto& claim : found->second.claims)
    if (claim.host == host && claim.entry->phase == GuestPhase::holding && !is_dead(claim))
      return claim.entry;
  return nullptr;
}

std::string BalanceSurvey::why_obsolete(const BalanceMove& move, Instant now) const {
  if (!in_force(now)) return "balance.mode is not \"act\" on every host";
  const auto* entry = held_on(move.guest, move.from);
  if (entry == nullptr) return host_text(move.from) + " holds it no more";
  if (const char* stays = why_it_stays(*entry)) return std::string("it ") + stays;
  const auto fit = capacity_.fit_hosts(now);
  for (const HostId host : {move.from, move.to}) {
    if (!std::ranges::contains(fit, host, &Candidate::host))
      return host_text(host) + " is not in service";
    if (capacity_.demands().fresh(host, now) == nullptr)
      return "the figures of " + host_text(host) + " are stale";
  }
  const auto excluded = planner_.exclusion(move.from, move.to, MigrationCause::balance, now);
  if (!excluded) return {};
  return host_text(move.to) + (is_for_health(*excluded) ? " is unhealthy" : " is not in service");
}

std::string BalanceSurvey::why_misplaced(const BalanceMove& move,
                                         const std::vector<Candidate>& hosts, Instant now) const {
  const auto* entry = held_on(move.guest, move.from);
  if (entry == nullptr) return "it cannot go to " + host_text(move.to);
  auto plan = planner_.plan({*entry, move.from, MigrationCause::balance, move.to}, hosts, now);
  return plan.targets.empty() ? std::move(plan.why) : std::string();
}

bool BalanceSurvey::has_begun(const BalanceMove& move) const {
  const auto found = board_.guests().find(move.guest);
  if (found == board_.guests().end()) return false;
  const auto assigned = [&](const Standing& one) {
    return one.assignment->cause == Cause::migrate && one.assignment->target == move.to;
  };
  const auto hands_over = [&](const Claim& claim) {
    return (claim.host == move.from || claim.host == move.to) && claim.entry->hand_over &&
           is_active(claim.entry->phase) && !is_dead(claim);
  };
  return std::ranges::any_of(found->second.standing, assigned) ||
         std::ranges::any_of(found->second.claims, hands_over);
}

RecordedMove BalanceSurvey::with_result(RecordedMove recorded, WallTime now) const {
  if (recorded.result != MoveResult::under_way) return recorded;
  const auto& move = recorded.move;
  const auto ended = [&](MoveResult result, std::string detail) {
    return RecordedMove{move, recorded.round, now, result, std::move(detail)};
  };
  if (!board_.has(move.from)) return ended(MoveResult::withdrawn, "its host is no member");
  for (const auto& one : board_.table(move.from).record.abandoned_moves)
    if (one.guest == move.guest && one.round == recorded.round)
      return ended(one.withdrawn ? MoveResult::withdrawn : MoveResult::failed, one.why);
  const auto* arrived = held_on(move.guest, move.to);
  if (arrived != nullptr && arrived->recovery.is_zero()) return ended(MoveResult::done, "");
  if (held_on(move.guest, move.from) != nullptr || has_begun(move)) return recorded;
  // The table of its target may not have been read since it was sent.
  const auto* newest = newest_claim(move.guest);
  if (newest != nullptr && newest->host == move.from && newest->entry->hand_over &&
      newest->entry->hand_over->done)
    return recorded;
  return ended(MoveResult::withdrawn, host_text(move.from) + " holds it no more");
}

}  // namespace wardom::core
