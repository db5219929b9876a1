#include "libha/core/placement/capacity.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "libha/core/model/guest_life.hpp"
#include "libha/core/model/local_disks.hpp"
#include "libha/core/model/replicas.hpp"
#include "libha/core/placement/filters.hpp"

namespace wardom::core {
namespace {

void count_guest(Candidate& host, const GuestEntry& entry) {
  ++host.guests;
  host.apart.insert(host.apart.end(), entry.rules.apart.begin(), entry.rules.apart.end());
}

bool holds_devices(const GuestEntry& entry) {
  return is_active(entry.phase) && (entry.wanted == Wanted::running || entry.parting);
}

void add_cpu(Candidate& host, std::uint32_t cpu) {
  host.promised_cpu += cpu;
  if (host.cpu_demand) *host.cpu_demand += cpu;
}

}  // namespace

HostState Capacity::state_of(HostId host, Instant now) const {
  return host == evidence_.self() ? HostState::alive : liveness_.judgement(host, now).state;
}

std::vector<Candidate> Capacity::fit_hosts(Instant now, bool include_maintenance) const {
  std::vector<Candidate> fit;
  const auto& ruling =
      (deciding_ ? cell_.wanted() : board_.decision(board_.newest_decision().host).record).health;
  for (HostId host : evidence_.members()) {
    if (!board_.in_directory(host)) continue;
    if (!include_maintenance && board_.in_maintenance(host)) continue;
    if (const auto* fence = board_.fence_on(host); fence != nullptr && fence->may_bar()) continue;
    Candidate candidate{};
    candidate.host = host;
    if (host == evidence_.self()) {
      const auto& slot = evidence_.of(host).disk.slot;
      if (!slot || !hypervisor_ok_) continue;
      candidate.load = slot->load;
    } else {
      const auto state = liveness_.judgement(host, now).state;
      const bool impaired = state == HostState::mgmt_lost || state == HostState::storage_lost;
      const auto& newest = evidence_.of(host).beats.newest;
      if ((state != HostState::alive && !impaired) || !newest) continue;
      if (!newest->volume_ok || !newest->hypervisor_ok || newest->leaving || newest->restarting)
        continue;
      candidate.load = newest->load;
      candidate.last_choice = impaired;
    }
    const auto health = ruling.state_in_force(host);
    candidate.quarantined = health >= HealthState::quarantined;
    candidate.being_emptied = health == HealthState::evacuating;
    fit.push_back(std::move(candidate));
  }
  return fit;
}

std::vector<Candidate> Capacity::candidates(Instant now, bool include_maintenance) const {
  auto fit = fit_hosts(now, include_maintenance);
  const auto find = [&](HostId host) {
    const auto found = std::find_if(fit.begin(), fit.end(),
                                    [&](const Candidate& one) { return one.host == host; });
    return found == fit.end() ? nullptr : &*found;
  };
  for (auto& candidate : fit) {
    if (const auto labels = placing_.labels.find(candidate.host); labels != placing_.labels.end())
      candidate.labels = labels->second;
    candidate.offers = board_.table(candidate.host).record.offers;
    candidate.missing = board_.table(candidate.host).record.missing;
    if (const auto* figures = demands_.fresh(candidate.host, now))
      candidate.cpu_demand = figures->other_cpu;
  }
  const auto& guests = board_.guests();
  std::set<std::pair<GuestId, HostId>> assigned;
  for (const auto& assignment : decided().assignments) {
    auto* target = find(assignment.target);
    const auto facts = guests.find(assignment.guest);
    if (target == nullptr || facts == guests.end() || facts->second.newest() == nullptr) continue;
    promise(*target, *facts->second.newest()->entry);
    assigned.emplace(assignment.guest, assignment.target);
  }
  for (const auto& bid : decided().bids) {
    const auto* entry = board_.offered_for(bid);
    if (auto* target = find(bid.to); target != nullptr && entry != nullptr)
      promise(*target, *entry);
  }
  for (const auto& [guest, facts] : guests) {
    const auto* newest = facts.newest();
    auto* owner = newest == nullptr ? nullptr : find(newest->host);
    if (owner == nullptr || liveness_.ended(*newest)) continue;
    if (holds_devices(*newest->entry) && !assigned.contains({guest, owner->host}))
      hold_devices(*owner, newest->entry->needs);
    if (newest->entry->phase != GuestPhase::holding) continue;
    count_guest(*owner, *newest->entry);
    if (newest->entry->wanted != Wanted::running) continue;
    owner->held_mib += need_mib(newest->entry->memory_kib);
    if (!assigned.contains({guest, owner->host})) count_cpu(*owner, *newest->entry, now);
  }
  return fit;
}

const Decision& Capacity::decided() const {
  static const Decision kNone;
  const auto* leading = deciding_ ? &cell_.wanted() : board_.leading_decision();
  return leading == nullptr ? kNone : *leading;
}

std::optional<std::uint32_t> Capacity::measured_cpu(GuestId guest) const {
  const auto demand = demands_.last_known(guest);
  return demand ? std::optional{demand->cpu} : std::nullopt;
}

// Of a guest that runs on the host.
void Capacity::count_cpu(Candidate& host, const GuestEntry& entry, Instant now) const {
  host.vcpus += entry.vcpus;
  const auto measured = measured_cpu(entry.guest);
  if (arrivals_.is_recent(entry.guest, now))
    add_cpu(host, expected_cpu(entry.vcpus, measured));
  else if (host.cpu_demand)
    *host.cpu_demand += measured.value_or(expected_cpu(entry.vcpus, std::nullopt));
}

void Capacity::promise(Candidate& host, const GuestEntry& entry) const {
  promise_memory(host, entry);
  count_guest(host, entry);
  host.promised_vcpus += entry.vcpus;
  host.vcpus += entry.vcpus;
  add_cpu(host, expected_cpu(entry.vcpus, measured_cpu(entry.guest)));
}

const GuestGroups& Capacity::groups() const {
  const std::tuple revisions{board_.revision(), cell_.revision(), deciding_};
  if (std::exchange(groups_of_, revisions) == revisions) return groups_;
  groups_ = {};
  std::map<GuestId, HostId> targets;
  for (const auto& assignment : decided().assignments)
    targets[assignment.guest] = assignment.target;
  for (const auto& [guest, facts] : board_.guests()) {
    const auto* newest = facts.newest();
    if (newest == nullptr || newest->entry->xml.empty()) continue;
    const auto& entry = *newest->entry;
    const bool owned = is_active(entry.phase) && !liveness_.ended(*newest);
    const auto target = targets.find(guest);
    groups_.add(entry, owned ? entry.rules : board_.wishes_of(entry).rules,
                owned ? newest->host : kNoHost, target == targets.end() ? kNoHost : target->second);
  }
  return groups_;
}

Seeker Capacity::seeker(const GuestEntry& entry, const GuestWishes& wishes) const {
  auto seeker = seeker_of(entry, wishes);
  if (!wishes.rules.apart_by.empty() || !wishes.rules.together.empty())
    groups().introduce(seeker, placing_.labels);
  seeker.cpu = measured_cpu(entry.guest);
  if (seeker.current_on) seeker.current_on = current_hosts(entry, board_.replicas_of(entry));
  return seeker;
}

Seeker Capacity::recovery_seeker(const GuestFacts& facts) const {
  const auto& entry = *facts.newest()->entry;
  auto request = seeker(entry, board_.wishes_of(entry));
  if (const auto& home = entry.home; home.host != kNoHost) {
    const auto& maintenance = board_.table(home.host).record.maintenance;
    if (maintenance && !maintenance->on && maintenance->since == home.since)
      request.rules.prefer.insert(request.rules.prefer.begin(), home.host);
  }
  for (const auto& claim : facts.claims)
    if (claim.entry->phase != GuestPhase::refused) request.previous.push_back(claim.host);
  return request;
}

Occupancy Capacity::occupancy(const std::vector<HostId>& emptied, Instant now) const {
  Occupancy occupancy{candidates(now)};
  std::set<HostId> hosts(emptied.begin(), emptied.end());
  std::erase_if(occupancy.hosts, [&](const Candidate& one) { return hosts.contains(one.host); });
  for (const auto& one : occupancy.hosts) hosts.insert(one.host);
  for (const HostId host : evidence_.members())
    if (board_.in_maintenance(host)) hosts.insert(host);
  std::map<GuestId, HostId> targets;
  for (const auto& assignment : decided().assignments)
    targets[assignment.guest] = assignment.target;
  occupancy.guests.reserve(board_.guests().size());
  for (const auto& [guest, facts] : board_.guests()) {
    if (!kept_running_by_wardom(facts)) continue;
    const auto& newest = *facts.newest();
    const auto target = targets.find(guest);
    const HostId host = target == targets.end() ? newest.host : target->second;
    if (hosts.contains(host) && (target != targets.end() || !liveness_.ended(newest)))
      occupancy.guests.push_back({seeker(*newest.entry, *newest.entry), host});
  }
  return occupancy;
}

std::vector<GuestId> Capacity::with_room(const std::vector<Seeker>& guests, Instant now) const {
  std::vector<GuestId> placed;
  for (const auto& one : place(guests, candidates(now), placing_.policy))
    if (one.target != kNoHost) placed.push_back(one.guest);
  return placed;
}

RecoveryScene Capacity::recovery_scene(const std::vector<HostId>& lost, Instant now) const {
  const auto gone = [&](HostId host) { return std::ranges::contains(lost, host); };
  RecoveryScene scene{.hosts = candidates(now), .policy = placing_.policy};
  std::erase_if(scene.hosts, [&](const Candidate& host) { return gone(host.host); });
  auto groups_left = groups();
  groups_left.lose(lost);
  for (const auto& [guest, facts] : board_.guests()) {
    const auto* newest = facts.newest();
    if (newest == nullptr || !gone(newest->host) || liveness_.ended(*newest) ||
        newest->entry->wanted != Wanted::running || newest->entry->manager != Manager::wardom)
      continue;
    groups_left.introduce(scene.guests.emplace_back(recovery_seeker(facts)), placing_.labels);
    scene.from[guest] = newest->host;
  }
  return scene;
}

std::vector<Foreseen> foresee(const RecoveryScene& scene) {
  std::map<GuestId, const Seeker*> seekers;
  for (const auto& seeker : scene.guests) seekers[seeker.guest] = &seeker;
  std::vector<Foreseen> foreseen;
  for (auto& one : place(scene.guests, scene.hosts, scene.policy))
    foreseen.push_back({*seekers.at(one.guest), scene.from.at(one.guest), std::move(one)});
  return foreseen;
}

Place Capacity::place_start(const GuestEntry& entry, HostId only, Instant now) const {
  auto fit = candidates(now);
  std::erase_if(fit, [&](const Candidate& host) { return only != kNoHost && host.host != only; });
  const auto facts = board_.guests().find(entry.guest);
  const auto* newest = facts == board_.guests().end() ? nullptr : facts->second.newest();
  for (auto& host : fit)
    if (newest != nullptr && newest->host == host.host && holds_devices(*newest->entry) &&
        !liveness_.ended(*newest))
      release_devices(host, newest->entry->needs);
  return place({seeker(entry, entry)}, fit, placing_.policy).front();
}

bool Capacity::can_restart_elsewhere(const GuestEntry& entry, HostId from, Instant now) const {
  auto fit = candidates(now);
  std::erase_if(fit, [&](const Candidate& host) { return host.host == from; });
  return place({seeker(entry, entry)}, fit, placing_.policy).front().target != kNoHost;
}

bool Capacity::is_bound_to(const GuestEntry& entry, HostId host) const {
  if (disk_host(entry) == host || has_only_copy(entry, host)) return true;
  const auto rules = seeker(entry, entry).rules;
  return std::ranges::none_of(evidence_.members(), [&](HostId other) {
    const auto labels = placing_.labels.find(other);
    const auto has_label = [&](const std::string& label) {
      return labels != placing_.labels.end() && std::ranges::contains(labels->second, label);
    };
    return other != host && !std::ranges::contains(rules.avoid, other) &&
           std::ranges::all_of(rules.labels, has_label);
  });
}

bool Capacity::has_spare_room(const std::vector<HostId>& emptied, Instant now) const {
  // A host that is emptied is one of the failures that the room was kept for.
  const auto failing = static_cast<std::uint32_t>(emptied.size());
  const auto deaths = std::max(placing_.policy.tolerate, failing + 1) - failing;
  const auto others = occupancy(emptied, now);
  return others.hosts.size() > deaths &&
         shortfall(others, placing_.policy, deaths, Counted::lacking_memory).mib == 0;
}

}  // namespace wardom::core
