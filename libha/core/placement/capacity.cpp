#include "libha/core/placement/capacity.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>

namespace wardom::core {
namespace {

void count_guest(Candidate& host, const GuestEntry& entry) {
  ++host.guests;
  host.apart.insert(host.apart.end(), entry.rules.apart.begin(), entry.rules.apart.end());
}

// Rules and needs are no matter of room.
bool lacks_memory(const Foreseen& guest) {
  return guest.place.target == kNoHost &&
         std::ranges::any_of(guest.place.rejected, [](const Rejection& no) {
           return no.obstacle == Obstacle::memory || no.obstacle == Obstacle::huge_pages;
         });
}

}  // namespace

std::vector<Candidate> Capacity::fit_hosts(Instant now, bool include_maintenance) const {
  std::vector<Candidate> fit;
  const auto& ruling =
      (deciding_ ? cell_.wanted() : board_.decision(board_.newest_decision().host).record).health;
  for (HostId host : evidence_.members()) {
    if (!board_.in_directory(host)) continue;
    const auto& maintenance = board_.table(host).record.maintenance;
    if (maintenance && maintenance->on && !include_maintenance) continue;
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

std::vector<Candidate> Capacity::candidates(Instant now) const {
  auto fit = fit_hosts(now);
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
  }
  const auto& guests = board_.guests();
  const auto promise = [&](const Assignment& assignment) {
    auto* target = find(assignment.target);
    const auto facts = guests.find(assignment.guest);
    if (target == nullptr || facts == guests.end() || facts->second.newest() == nullptr) return;
    const auto& entry = *facts->second.newest()->entry;
    promise_memory(*target, entry);
    target->promised_vcpus += entry.vcpus;
    count_guest(*target, entry);
  };
  const auto* leading = deciding_ ? &cell_.wanted() : board_.leading_decision();
  if (leading != nullptr)
    std::for_each(leading->assignments.begin(), leading->assignments.end(), promise);
  for (const auto& [guest, facts] : guests) {
    const auto* newest = facts.newest();
    auto* owner = newest == nullptr ? nullptr : find(newest->host);
    if (owner == nullptr || newest->entry->phase != GuestPhase::holding || liveness_.ended(*newest))
      continue;
    count_guest(*owner, *newest->entry);
    if (newest->entry->wanted == Wanted::running)
      owner->held_mib += need_mib(newest->entry->memory_kib);
  }
  return fit;
}

std::vector<GuestId> Capacity::with_room(const std::vector<Seeker>& guests, Instant now) const {
  std::vector<GuestId> placed;
  for (const auto& one : place(guests, candidates(now), placing_.policy))
    if (one.target != kNoHost) placed.push_back(one.guest);
  return placed;
}

std::vector<Foreseen> Capacity::foresee(const std::vector<HostId>& lost, Instant now) const {
  const auto gone = [&](HostId host) {
    return std::find(lost.begin(), lost.end(), host) != lost.end();
  };
  auto fit = candidates(now);
  std::erase_if(fit, [&](const Candidate& host) { return gone(host.host); });
  std::vector<Seeker> requests;
  std::map<GuestId, std::pair<const Seeker*, HostId>> from;
  for (const auto& [guest, facts] : board_.guests()) {
    const auto* newest = facts.newest();
    if (newest == nullptr || !gone(newest->host) || liveness_.ended(*newest) ||
        newest->entry->wanted != Wanted::running || newest->entry->manager != Manager::wardom)
      continue;
    requests.push_back(seeker_of(*newest->entry, *newest->entry));
    from[guest].second = newest->host;
  }
  for (const auto& request : requests) from[request.guest].first = &request;
  std::vector<Foreseen> foreseen;
  for (auto& place : place(requests, fit, placing_.policy)) {
    const auto& [request, host] = from.at(place.guest);
    foreseen.push_back({*request, host, std::move(place)});
  }
  return foreseen;
}

Place Capacity::way_out(const GuestEntry& entry, HostId from, HostId only, Instant now) const {
  auto fit = candidates(now);
  std::erase_if(fit, [&](const Candidate& host) {
    return host.host == from || (only != kNoHost && host.host != only) ||
           (host.being_emptied && from != kNoHost);
  });
  return place({seeker_of(entry, entry)}, fit, placing_.policy).front();
}

bool Capacity::can_restart_elsewhere(const GuestEntry& entry, HostId from, Instant now) const {
  auto fit = candidates(now);
  std::erase_if(fit, [&](const Candidate& host) { return host.host == from; });
  return place({seeker_of(entry, entry)}, fit, placing_.policy).front().target != kNoHost;
}

// The decider asks, and must not be held up: only the deaths that take most memory are tried.
bool Capacity::has_spare_room(std::vector<HostId> emptied, Instant now) const {
  constexpr std::size_t kDeathsTried = 4;
  auto others = candidates(now);
  std::erase_if(others,
                [&](const Candidate& one) { return std::ranges::count(emptied, one.host) != 0; });
  if (others.size() < 2) return false;
  std::ranges::stable_sort(others, std::greater{}, [](const Candidate& one) {
    return one.held_mib + one.load.memory_free_mib;
  });
  others.resize(std::min(others.size(), kDeathsTried));
  for (const HostId host : evidence_.members())
    if (const auto& maintenance = board_.table(host).record.maintenance;
        maintenance && maintenance->on)
      emptied.push_back(host);
  return std::ranges::none_of(others, [&](const Candidate& dies) {
    auto lost = emptied;
    lost.push_back(dies.host);
    return std::ranges::any_of(foresee(lost, now), lacks_memory);
  });
}

}  // namespace wardom::core
