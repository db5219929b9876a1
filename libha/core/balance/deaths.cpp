#include "libha/core/balance/deaths.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <numeric>
#include <optional>
#include <utility>

#include "libha/core/placement/filters.hpp"
#include "libha/core/placement/packing.hpp"

namespace wardom::core::balancing {
namespace {

constexpr std::size_t kMostCombinations = 128;
// Among more hosts the best fit seldom fails where another arrangement would do.
constexpr std::size_t kMostHostsRearranged = 16;
constexpr std::uint64_t kRearrangingSteps = 2000;
constexpr std::uint64_t kStepsInPackingStep = 25;

// All choices of so many hosts; nothing if they are too many.
std::vector<std::vector<Index>> combinations(std::size_t hosts, std::size_t chosen) {
  std::vector<std::vector<Index>> all;
  std::vector<char> taken(hosts);
  std::fill_n(taken.begin(), chosen, 1);
  do {
    if (all.size() == kMostCombinations) return {};
    auto& one = all.emplace_back();
    for (Index host = 0; host < hosts; ++host)
      if (taken[host] != 0) one.push_back(host);
  } while (std::prev_permutation(taken.begin(), taken.end()));
  return all;
}

// Each host with the largest others.
std::vector<std::vector<Index>> with_the_largest(const Layout& layout, std::size_t chosen) {
  std::vector<Index> largest(layout.hosts().size());
  std::iota(largest.begin(), largest.end(), 0);
  std::ranges::stable_sort(largest, std::greater{},
                           [&](Index host) { return layout.host(host).total_mib(); });
  std::vector<std::vector<Index>> all;
  const auto others_end = largest.begin() + static_cast<std::ptrdiff_t>(chosen - 1);
  for (auto last = others_end; last != largest.end(); ++last)
    all.emplace_back(largest.begin(), others_end).push_back(*last);
  return all;
}

// One attempt to place the guests of dead hosts, which have no room themselves.
class Restarts {
 public:
  Restarts(const Layout& layout, const std::vector<Index>& dead,
           const std::vector<std::uint64_t>& rooms)
      : layout_(layout), dead_(dead), rooms_at_first_(rooms), rooms_(rooms) {}

  // Each guest begins its search at another host, so with room to spare the first look will do.
  bool first_fit(Index guest) {
    const auto hosts = rooms_.size();
    for (Index looked = 0, host = guest % hosts; looked < hosts; ++looked) {
      if (takes(guest, host)) {
        layout_.spend(looked + 10);
        return put(guest, host);
      }
      if (++host == hosts) host = 0;
    }
    layout_.spend(hosts);
    return false;
  }

  bool best_fit(Index guest) {
    layout_.spend(rooms_.size());
    std::optional<Index> best;
    for (Index host = 0; host < rooms_.size(); ++host)
      if ((!best || rooms_[host] < rooms_[*best]) && takes(guest, host)) best = host;
    return best && put(guest, *best);
  }

  // With placement's own search for another arrangement of those before it.
  bool rearranged_fit(Index guest) {
    if (rooms_.size() > kMostHostsRearranged) return false;
    auto all = placed_;
    all.emplace_back(guest, 0);
    std::vector<std::vector<bool>> allowed(all.size());
    std::vector<PackItem> items;
    for (std::size_t i = 0; i < all.size(); ++i) {
      const auto& [one, host] = all[i];
      for (Index to = 0; to < rooms_.size(); ++to)
        allowed[i].push_back(layout_.allowed(one, to) && !layout_.meets_group(one, to));
      items.push_back({layout_.guest(one).mib, &allowed[i], &layout_.guest(one).groups, host});
    }
    std::vector<PackItem*> before;
    for (std::size_t i = 0; i + 1 < items.size(); ++i) before.push_back(&items[i]);
    std::vector<PackBin> bins;
    bins.reserve(rooms_.size());
    for (const auto room : rooms_at_first_)
      bins.push_back({room, std::vector<bool>(layout_.group_count())});
    auto steps = kRearrangingSteps;
    const bool found = pack(items.back(), before, bins, steps);
    layout_.spend((kRearrangingSteps - steps + all.size() * bins.size()) * kStepsInPackingStep);
    if (!found) return false;
    rooms_ = rooms_at_first_;
    placed_.clear();
    for (std::size_t i = 0; i < all.size(); ++i) put(all[i].first, items[i].bin);
    return true;
  }

  // Of a guest that has found no place.
  Lack lack(Index guest) const {
    auto lack = Lack::none;
    for (Index host = 0; host < rooms_.size(); ++host) {
      if (has(dead_, host) || layout_.host(host).total_mib() < layout_.guest(guest).mib ||
          !layout_.allowed(guest, host))
        continue;
      if (!meets_group(guest, host)) return Lack::memory;
      lack = Lack::apart;
    }
    layout_.spend(rooms_.size());
    return lack;
  }

 private:
  bool meets_group(Index guest, Index host) const {
    const auto& groups = layout_.guest(guest).groups;
    if (groups.empty() || layout_.guest(guest).seeker().rules.apart_soft) return false;
    if (layout_.meets_group(guest, host)) return true;
    layout_.spend(placed_.size());
    return std::ranges::any_of(placed_, [&](const auto& other) {
      return other.second == host &&
             std::ranges::find_first_of(groups, layout_.guest(other.first).groups) != groups.end();
    });
  }

  bool takes(Index guest, Index host) const {
    return rooms_[host] >= layout_.guest(guest).mib && !meets_group(guest, host) &&
           layout_.allowed(guest, host);
  }

  bool put(Index guest, Index host) {
    rooms_[host] -= layout_.guest(guest).mib;
    placed_.emplace_back(guest, host);
    return true;
  }

  const Layout& layout_;
  const std::vector<Index>& dead_;
  const std::vector<std::uint64_t>& rooms_at_first_;
  std::vector<std::uint64_t> rooms_;
  std::vector<std::pair<Index, Index>> placed_;  // guest and host
};

}  // namespace

// The cases do not depend on where guests are, so that no migration changes what it is judged by.
Deaths::Deaths(const Layout& layout) : layout_(layout) {
  const auto hosts = layout.hosts().size();
  if (hosts < 2) return;
  for (Index host = 0; host < hosts; ++host) cases_.push_back({host});
  const auto together = std::min<std::size_t>(layout.scene().placement.tolerate, hosts - 1);
  if (together < 2) return;
  auto several = combinations(hosts, together);
  if (several.empty()) several = with_the_largest(layout, together);
  cases_.insert(cases_.end(), several.begin(), several.end());
}

std::vector<std::uint64_t> Deaths::rooms(Margin margin) const {
  std::vector<std::uint64_t> rooms(layout_.hosts().size());
  for (Index host = 0; host < rooms.size(); ++host) rooms[host] = layout_.room(host, margin);
  return rooms;
}

Outcome Deaths::outcome(const std::vector<Index>& dead, std::vector<std::uint64_t> rooms) const {
  std::vector<Index> guests;
  for (const Index host : dead) {
    rooms[host] = 0;
    // One that is counted at both ends of a migration has its place at the target.
    for (const Index guest : layout_.host(host).guests)
      if (layout_.guest(guest).host == host) guests.push_back(guest);
  }
  if (dead.size() > 1) std::ranges::sort(guests);
  Restarts quick(layout_, dead, rooms);
  if (std::ranges::all_of(guests, [&](Index guest) {
        return quick.first_fit(guest) || quick.lack(guest) == Lack::none;
      }))
    return {};
  Restarts careful(layout_, dead, rooms);
  Outcome worst;
  for (const Index guest : guests) {
    if (careful.best_fit(guest)) continue;
    const auto lack = careful.lack(guest);
    if (lack == Lack::none || careful.rearranged_fit(guest)) continue;
    if (lack > worst.lack) worst = {lack, guest};
    if (lack == Lack::memory) break;
  }
  return worst;
}

std::vector<Outcome> Deaths::survey(Margin margin) const {
  const auto left = rooms(margin);
  std::vector<Outcome> outcomes;
  outcomes.reserve(cases_.size());
  for (const auto& dead : cases_) outcomes.push_back(outcome(dead, left));
  return outcomes;
}

Outcome Deaths::outcome(std::size_t which, Margin margin) const {
  return outcome(cases_[which], rooms(margin));
}

bool Deaths::no_worse_than(const std::vector<Outcome>& before, Margin margin) const {
  const auto left = rooms(margin);
  for (std::size_t i = 0; i < cases_.size(); ++i)
    if (before[i].lack != Lack::memory && outcome(cases_[i], left).lack > before[i].lack)
      return false;
  return true;
}

}  // namespace wardom::core::balancing
