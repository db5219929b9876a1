#include "libha/core/placement/tolerance.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "libha/core/model/device_needs.hpp"
#include "libha/core/model/needs.hpp"
#include "libha/core/model/records.hpp"
#include "libha/core/placement/filters.hpp"

namespace wardom::core {
namespace {

// What one check may spend, in pairs of a guest and a host: on its quick trials, and on those that
// placement repeats because the quick one has left a guest out.
constexpr std::size_t kQuickPairs = 1'500'000;
constexpr std::size_t kThoroughPairs = 6'000;
constexpr std::size_t kLeastThoroughPairs = 100;  // that a trial is charged
constexpr std::uint64_t kThoroughSteps = 10'000;  // of one such trial
constexpr std::size_t kMostDeathSets = 5'000;

using DeadHosts = MemberSet;  // by position in Occupancy::hosts

// Tries sets of deaths on one occupancy.
class DeathTrials {
 public:
  DeathTrials(const Occupancy& occupancy, const PlacementPolicy& policy, Counted counted);

  std::vector<DeadHosts> sets_to_try(std::size_t deaths);
  // The need of the guests that find no place.
  std::uint64_t unplaced_mib(const DeadHosts& dead);
  std::vector<HostId> ids(const DeadHosts& dead) const;

 private:
  struct Guest {
    const Seeker* seeker{nullptr};
    std::size_t host{0};  // hosts_.size(): none
    std::uint64_t mib{0};
    bool counted{false};
    std::vector<std::size_t> groups{};
    // Filters are costly, so a host is asked about only once it is the best one.
    MemberSet asked{};
    MemberSet barred{};
  };
  // What is left in one trial.
  struct Rooms {
    std::vector<std::uint64_t> mib;
    std::map<std::size_t, need::Amounts> counted{};  // of hosts that were given such guests
    std::map<std::size_t, MemberSet> groups{};       // likewise
  };

  void add_guest(const Resident& resident, std::size_t host);
  bool is_barred(Guest& guest, std::size_t host) const;
  const MemberSet& all_barred(Guest& guest) const;
  MemberSet closed_to(const Guest& guest, const DeadHosts& dead, const Rooms& rooms) const;
  std::optional<std::size_t> tightest(const Guest& guest, const MemberSet& closed,
                                      const Rooms& rooms) const;
  need::Amounts counted_left(std::size_t host, const Rooms& rooms) const;
  bool put(Guest& guest, const DeadHosts& dead, Rooms& rooms) const;
  bool counts(Guest& guest, const DeadHosts& dead, const Rooms& rooms) const;
  // nullopt: the budget is spent.
  std::optional<bool> placement_finds_room(const std::vector<Guest*>& guests,
                                           const std::vector<Guest*>& exempt, const DeadHosts& dead,
                                           std::size_t& budget) const;
  std::vector<std::size_t> by_severity() const;

  const std::vector<Candidate>& hosts_;
  const PlacementPolicy& policy_;
  const Counted counted_;
  std::vector<std::uint64_t> room_;
  std::vector<std::vector<Guest>> guests_;  // by host; last those without one
  std::size_t guest_count_{0};
  std::map<std::string, std::size_t> group_numbers_;
  std::vector<MemberSet> group_hosts_;  // by group: the hosts that have one of it
  std::size_t thorough_pairs_{kThoroughPairs};
  std::size_t device_pairs_{kThoroughPairs};  // for trials that have placed guests with devices
};

DeathTrials::DeathTrials(const Occupancy& occupancy, const PlacementPolicy& policy, Counted counted)
    : hosts_(occupancy.hosts),
      policy_(policy),
      counted_(counted),
      guests_(hosts_.size() + 1),
      guest_count_(occupancy.guests.size()) {
  std::map<HostId, std::size_t> positions;
  for (const auto& host : hosts_) {
    positions[host.host] = room_.size();
    room_.push_back(room_mib(host, policy));
  }
  for (const auto& resident : occupancy.guests) {
    const auto found = positions.find(resident.host);
    add_guest(resident, found == positions.end() ? hosts_.size() : found->second);
  }
  group_hosts_.resize(group_numbers_.size());
  for (std::size_t at = 0; at < hosts_.size(); ++at)
    for (const auto& group : hosts_[at].apart)
      if (const auto found = group_numbers_.find(group); found != group_numbers_.end())
        group_hosts_[found->second].set(at);
}

void DeathTrials::add_guest(const Resident& resident, std::size_t host) {
  const auto& seeker = resident.seeker;
  Guest guest{&seeker, host, need_mib(seeker.memory_kib), takes_counted(seeker.needs)};
  for (const auto& group : seeker.rules.apart)
    guest.groups.push_back(group_numbers_.try_emplace(group, group_numbers_.size()).first->second);
  guests_[host].push_back(std::move(guest));
}

bool DeathTrials::is_barred(Guest& guest, std::size_t host) const {
  if (!guest.asked[host]) guest.barred[host] = barred(*guest.seeker, hosts_[host]).has_value();
  guest.asked.set(host);
  return guest.barred[host];
}

const MemberSet& DeathTrials::all_barred(Guest& guest) const {
  for (std::size_t at = 0; at < hosts_.size(); ++at) is_barred(guest, at);
  return guest.barred;
}

// For any reason but memory, as far as is known.
MemberSet DeathTrials::closed_to(const Guest& guest, const DeadHosts& dead,
                                 const Rooms& rooms) const {
  auto closed = dead | guest.barred;
  if (guest.seeker->rules.apart_soft) return closed;
  for (const auto group : guest.groups) {
    closed |= group_hosts_[group];
    if (const auto found = rooms.groups.find(group); found != rooms.groups.end())
      closed |= found->second;
  }
  return closed;
}

need::Amounts DeathTrials::counted_left(std::size_t host, const Rooms& rooms) const {
  const auto found = rooms.counted.find(host);
  return found == rooms.counted.end() ? counted_room(hosts_[host]) : found->second;
}

std::optional<std::size_t> DeathTrials::tightest(const Guest& guest, const MemberSet& closed,
                                                 const Rooms& rooms) const {
  const auto has_counted = [&](std::size_t at) {
    const auto taken = footprint_on(hosts_[at], guest.seeker->memory_kib, guest.seeker->needs);
    auto left = counted_left(at, rooms);
    return taken.mib <= rooms.mib[at] && std::ranges::all_of(taken.counted, [&](const auto& one) {
             return one.second <= left[one.first];
           });
  };
  std::optional<std::size_t> best;
  for (std::size_t at = 0; at < hosts_.size(); ++at) {
    if (guest.counted && !closed[at] && has_counted(at)) return at;
    if (!guest.counted && rooms.mib[at] >= guest.mib && !closed[at] &&
        (!best || rooms.mib[at] < rooms.mib[*best]))
      best = at;
  }
  return best;
}

bool DeathTrials::put(Guest& guest, const DeadHosts& dead, Rooms& rooms) const {
  auto at = tightest(guest, closed_to(guest, dead, rooms), rooms);
  if (at && is_barred(guest, *at)) {
    all_barred(guest);
    at = tightest(guest, closed_to(guest, dead, rooms), rooms);
  }
  if (!at) return false;
  Footprint taken{guest.mib};
  if (guest.counted) {
    taken = footprint_on(hosts_[*at], guest.seeker->memory_kib, guest.seeker->needs);
    auto left = counted_left(*at, rooms);
    for (const auto& [key, amount] : taken.counted) left[key] -= amount;
    rooms.counted[*at] = std::move(left);
  }
  rooms.mib[*at] -= taken.mib;
  for (const auto group : guest.groups) rooms.groups[group].set(*at);
  return true;
}

// Of a guest that has found no place.
bool DeathTrials::counts(Guest& guest, const DeadHosts& dead, const Rooms& rooms) const {
  const bool by_memory = counted_ == Counted::lacking_memory;
  const auto closed = by_memory ? closed_to(guest, dead, rooms) : MemberSet{};
  const auto lacks_devices = [&](std::size_t at) {
    if (!by_memory || !guest.counted) return false;
    auto left = counted_left(at, rooms);
    return std::ranges::any_of(
        footprint_on(hosts_[at], 0, guest.seeker->needs).counted, [&](const auto& one) {
          return need::is_pool_key(one.first) && one.second > left[one.first];
        });
  };
  for (std::size_t at = 0; at < hosts_.size(); ++at)
    if (at != guest.host && !closed[at] && !is_barred(guest, at) && !lacks_devices(at)) return true;
  return !by_memory && hosts_.size() <= (guest.host < hosts_.size() ? 1U : 0U);
}

std::optional<bool> DeathTrials::placement_finds_room(const std::vector<Guest*>& guests,
                                                      const std::vector<Guest*>& exempt,
                                                      const DeadHosts& dead,
                                                      std::size_t& budget) const {
  const auto pairs = std::max(guests.size() * hosts_.size(), kLeastThoroughPairs);
  if (pairs > budget) return std::nullopt;
  budget -= pairs;
  std::vector<Seeker> seekers;
  for (const auto* guest : guests)
    if (!has(exempt, guest)) seekers.push_back(*guest->seeker);
  std::vector<Candidate> left;
  for (std::size_t at = 0; at < hosts_.size(); ++at)
    if (!dead[at]) left.push_back(hosts_[at]);
  return !std::ranges::contains(place(seekers, left, policy_, kThoroughSteps), kNoHost,
                                &Place::target);
}

// Best fit: guests with rules first, then the larger ones.
std::uint64_t DeathTrials::unplaced_mib(const DeadHosts& dead) {
  std::vector<Guest*> guests;
  for (std::size_t at = 0; at <= hosts_.size(); ++at)
    if (at == hosts_.size() || dead[at])
      for (auto& guest : guests_[at]) guests.push_back(&guest);
  std::ranges::sort(guests, std::greater{}, [](const Guest* guest) {
    const auto& rules = guest->seeker->rules;
    return std::tuple<bool, bool, std::uint64_t, const GuestId&>(
        !rules.labels.empty() || !rules.avoid.empty() || guest->counted, !rules.apart.empty(),
        guest->mib, guest->seeker->guest);
  });
  Rooms rooms{room_};
  std::uint64_t mib = 0;
  std::vector<Guest*> exempt;
  for (auto* guest : guests) {
    if (put(*guest, dead, rooms)) continue;
    if (counts(*guest, dead, rooms))
      mib += guest->mib;
    else
      exempt.push_back(guest);
  }
  if (mib > 0)
    return placement_finds_room(guests, exempt, dead, thorough_pairs_).value_or(false) ? 0 : mib;
  // Placement does not find every arrangement of guests with devices.
  const auto with_device = std::ranges::find_if(guests, [](const Guest* one) {
    return one->counted && need::takes_devices(one->seeker->needs);
  });
  return with_device == guests.end() || counted_ != Counted::all ||
                 placement_finds_room(guests, exempt, dead, device_pairs_).value_or(true)
             ? 0
             : (*with_device)->mib;
}

// A death takes the host's room away, and its guests need that of others.
std::vector<std::size_t> DeathTrials::by_severity() const {
  auto loss = room_;
  for (std::size_t at = 0; at < hosts_.size(); ++at)
    for (const auto& guest : guests_[at]) loss[at] += guest.mib;
  std::vector<std::size_t> order(hosts_.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, std::greater{}, [&](std::size_t at) { return loss[at]; });
  return order;
}

// The worst set of all, the worst one for each combination of labels and avoided hosts, the worst
// one with each host, and then all others, as far as the budget goes.
std::vector<DeadHosts> DeathTrials::sets_to_try(std::size_t deaths) {
  deaths = std::min(deaths, hosts_.size());
  const auto pairs = deaths * guest_count_ + (guests_.back().size() + 1) * hosts_.size();
  const auto most =
      std::clamp(kQuickPairs / (pairs + 1), deaths == 1 ? hosts_.size() : 1, kMostDeathSets);
  const auto order = by_severity();
  std::vector<DeadHosts> sets;
  std::set<std::vector<HostId>> known;
  const auto add = [&](const MemberSet& first) {
    DeadHosts dead;
    for (const bool wanted : {true, false})
      for (const auto at : order)
        if (first[at] == wanted && dead.count() < deaths) dead.set(at);
    if (sets.size() < most && known.insert(ids(dead)).second) sets.push_back(dead);
  };
  add({});
  std::set<std::pair<std::vector<std::string>, std::vector<HostId>>> seen_rules;
  for (auto& of_host : guests_)
    for (auto& guest : of_host)
      if (const auto& rules = guest.seeker->rules;
          deaths > 1 && seen_rules.size() < kMaxDomainHosts &&
          seen_rules.emplace(rules.labels, rules.avoid).second)
        add(~all_barred(guest));
  for (const auto at : order) add(MemberSet{}.set(at));
  std::vector<char> dies(order.size());
  std::fill_n(dies.rbegin(), deaths, 1);
  for (bool more = true; more && sets.size() < most;
       more = std::ranges::next_permutation(dies).found) {
    DeadHosts dead;
    for (std::size_t i = 0; i < dies.size(); ++i) dead[order[i]] = dies[dies.size() - 1 - i] != 0;
    if (known.insert(ids(dead)).second) sets.push_back(dead);
  }
  return sets;
}

std::vector<HostId> DeathTrials::ids(const DeadHosts& dead) const {
  std::vector<HostId> lost;
  for (std::size_t at = 0; at < hosts_.size(); ++at)
    if (dead[at]) lost.push_back(hosts_[at].host);
  return lost;
}

}  // namespace

Shortfall shortfall(const Occupancy& occupancy, const PlacementPolicy& policy, unsigned deaths,
                    Counted counted) {
  DeathTrials trials(occupancy, policy, counted);
  Shortfall found;
  std::uint64_t worst = 0;
  for (const auto& dead : trials.sets_to_try(deaths)) {
    const auto mib = trials.unplaced_mib(dead);
    found.mib += mib;
    if (mib <= worst) continue;
    worst = mib;
    found.lost = trials.ids(dead);
  }
  return found;
}

Shortfall added_shortfall(const Occupancy& before, const Occupancy& after,
                          const PlacementPolicy& policy) {
  if (policy.tolerate == 0) return {};
  DeathTrials later(after, policy, Counted::all);
  const auto sets = later.sets_to_try(policy.tolerate);
  std::vector<std::uint64_t> missing;
  missing.reserve(sets.size());
  for (const auto& dead : sets) missing.push_back(later.unplaced_mib(dead));
  Shortfall added{std::accumulate(missing.begin(), missing.end(), std::uint64_t{0})};
  DeathTrials earlier(before, policy, Counted::all);
  std::uint64_t worst = 0;
  for (std::size_t i = 0; i < sets.size() && added.mib > 0; ++i) {
    const auto anyway = earlier.unplaced_mib(sets[i]);
    added.mib -= std::min(added.mib, anyway);
    if (missing[i] <= anyway + worst) continue;
    worst = missing[i] - anyway;
    added.lost = later.ids(sets[i]);
  }
  return added.mib == 0 ? Shortfall{} : added;
}

void relocate(Occupancy& occupancy, const Seeker& guest, HostId from, HostId to, bool restarted) {
  std::erase_if(occupancy.guests,
                [&](const Resident& one) { return one.seeker.guest == guest.guest; });
  if (restarted) occupancy.guests.push_back({guest, to});
  for (auto& host : occupancy.hosts) {
    if (host.host != from && host.host != to) continue;
    const auto taken = footprint_on(host, guest.memory_kib, guest.needs);
    if (host.host != to) {
      host.held_mib -= std::min(host.held_mib, need_mib(guest.memory_kib));
      host.load.memory_free_mib += taken.mib;
      release_devices(host, guest.needs);
      for (const auto& group : guest.rules.apart)
        if (const auto found = std::ranges::find(host.apart, group); found != host.apart.end())
          host.apart.erase(found);
      continue;
    }
    host.apart.insert(host.apart.end(), guest.rules.apart.begin(), guest.rules.apart.end());
    if (from == to) {
      host.held_mib += need_mib(guest.memory_kib);
      continue;
    }
    host.promised_mib += taken.mib;
    for (const auto& [key, amount] : taken.counted) host.promised_counted[key] += amount;
  }
}

Shortfall room_taken(const Occupancy& occupancy, const PlacementPolicy& policy,
                     const GuestEntry& guest, HostId from, HostId to) {
  const auto source = std::ranges::find(occupancy.hosts, from, &Candidate::host);
  const bool in_service = source != occupancy.hosts.end() && !source->quarantined;
  if (occupancy.hosts.empty() || (from != kNoHost && from != to && !in_service)) return {};
  auto after = occupancy;
  relocate(after, seeker_of(guest, guest), from, to, guest.manager == Manager::wardom);
  return added_shortfall(occupancy, after, policy);
}

}  // namespace wardom::core
