// Random small cases of placement, and a naive search that knows which guests fit.
#pragma once

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "libha/core/placement/placement.hpp"

namespace wardom::cases {

struct Case {
  std::vector<core::Seeker> seekers;
  std::vector<core::Candidate> hosts;
  core::PlacementPolicy policy;
};

// At most 12 guests and 6 hosts with rules of every kind, and about as much memory as it takes.
inline Case draw(std::uint64_t seed) {
  std::mt19937_64 random(seed);
  const auto below = [&](std::uint64_t n) { return static_cast<std::uint32_t>(random() % n); };
  const auto one_in = [&](std::uint64_t n) { return below(n) == 0; };
  const auto host = [&](std::uint32_t i) { return HostId{static_cast<std::uint16_t>(i + 1)}; };
  Case drawn;
  const auto guests = 1 + below(12);
  const auto hosts = 1 + below(6);
  const auto unit = 100 * (1 + below(4));
  std::uint64_t wanted = 0;
  for (std::uint32_t i = 0; i < guests; ++i) {
    core::Seeker seeker;
    seeker.guest.bytes[0] = static_cast<std::uint8_t>(i + 1);
    seeker.name = std::string(1, static_cast<char>('a' + i));
    if (one_in(3)) seeker.priority = static_cast<std::int32_t>(below(3));
    seeker.memory_kib = (1 + below(20)) * unit / (1 + below(3)) * std::uint64_t{1024};
    seeker.vcpus = 1 + below(4);
    if (one_in(4)) seeker.tried = {host(below(hosts))};
    if (one_in(4)) seeker.rules.avoid = {host(below(hosts))};
    if (one_in(4)) seeker.rules.prefer = {host(below(hosts))};
    if (one_in(3)) seeker.rules.apart = {one_in(2) ? "x" : "y"};
    if (one_in(6)) seeker.rules.labels = {"ssd"};
    if (one_in(6)) seeker.needs = {"bridge:br0"};
    wanted += core::need_mib(seeker.memory_kib);
    drawn.seekers.push_back(std::move(seeker));
  }
  for (std::uint32_t i = 0; i < hosts; ++i) {
    core::Candidate candidate{};
    candidate.host = host(i);
    candidate.load = {below(1000), 4 + below(8), 65536, wanted / hosts * (70 + below(60)) / 100};
    if (!one_in(3)) candidate.labels = {"ssd"};
    if (!one_in(3)) candidate.offers = {"bridge:", one_in(3) ? "bridge:br1" : "bridge:br0"};
    if (one_in(8)) candidate.apart = {"x"};
    drawn.hosts.push_back(std::move(candidate));
  }
  drawn.policy.reserve_mib = 0;
  drawn.policy.pack = below(2);
  drawn.policy.spread = below(2);
  drawn.policy.keep_free = below(2);
  return drawn;
}

// Tries every arrangement. What it knows of the rules it knows by itself.
class Exact {
 public:
  explicit Exact(const Case& of) : hosts_(of.hosts), on_(of.hosts.size()) {}

  bool may(const core::Seeker& guest, std::size_t at) const {
    const auto has = [](const auto& list, const auto& value) {
      return std::find(list.begin(), list.end(), value) != list.end();
    };
    const auto& host = hosts_[at];
    if (has(guest.tried, host.host) || has(guest.rules.avoid, host.host)) return false;
    for (const auto& label : guest.rules.labels)
      if (!has(host.labels, label)) return false;
    for (const auto& need : guest.needs)
      if (!host.offers.empty() && !has(host.offers, need)) return false;
    std::uint64_t used = core::need_mib(guest.memory_kib);
    for (const auto* other : on_[at]) used += core::need_mib(other->memory_kib);
    if (used > host.load.memory_free_mib) return false;
    return std::none_of(guest.rules.apart.begin(), guest.rules.apart.end(), [&](const auto& group) {
      return has(host.apart, group) ||
             std::any_of(on_[at].begin(), on_[at].end(),
                         [&](const auto* other) { return has(other->rules.apart, group); });
    });
  }
  void put(const core::Seeker& guest, std::size_t at) { on_[at].push_back(&guest); }

  // All of these have a place at once.
  bool fit(std::vector<const core::Seeker*> guests) {
    std::sort(guests.begin(), guests.end(), [](const auto* a, const auto* b) {
      return a->memory_kib < b->memory_kib;
    });
    return fit_rest(guests);
  }

 private:
  bool fit_rest(std::vector<const core::Seeker*>& rest) {
    if (rest.empty()) return true;
    const auto* guest = rest.back();
    rest.pop_back();
    bool found = false;
    for (std::size_t at = 0; at < hosts_.size() && !found; ++at) {
      if (!may(*guest, at)) continue;
      put(*guest, at);
      found = fit_rest(rest);
      on_[at].pop_back();
    }
    rest.push_back(guest);
    return found;
  }

  const std::vector<core::Candidate>& hosts_;
  std::vector<std::vector<const core::Seeker*>> on_;
};

// What is wrong with a plan for that case, as sentences. Each guest in its turn has a place if, and
// only if, it fits beside those before it in some arrangement.
struct Judged {
  int placed{0};
  int left_out{0};
  std::vector<std::string> faults;
};
inline Judged judge(const Case& of, const std::vector<core::Place>& places) {
  Judged judged;
  Exact exact(of);
  std::vector<const core::Seeker*> accepted;
  for (const auto& place : places) {
    const auto& guest = *std::find_if(of.seekers.begin(), of.seekers.end(), [&](const auto& one) {
      return one.guest == place.guest;
    });
    accepted.push_back(&guest);
    const bool fits = exact.fit(accepted);
    if (!fits) accepted.pop_back();
    ++(fits ? judged.placed : judged.left_out);
    if (fits != (place.target != kNoHost))
      judged.faults.push_back(guest.name + (fits ? " fits, and is left out" : " does not fit"));
  }
  for (const auto& place : places) {
    if (place.target == kNoHost) continue;
    const auto& guest = *std::find_if(of.seekers.begin(), of.seekers.end(), [&](const auto& one) {
      return one.guest == place.guest;
    });
    const std::size_t at = place.target.value - 1;
    if (!exact.may(guest, at))
      judged.faults.push_back(guest.name + " may not go to host " + std::to_string(at + 1));
    exact.put(guest, at);
  }
  return judged;
}

}  // namespace wardom::cases
