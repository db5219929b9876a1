// Contention: the migrations that pay best, from the hosts that suffer most.
#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "libha/core/balance/stages.hpp"

namespace wardom::core::balancing {
namespace {

// The target may suffer this share of what the source is spared. Without such a gap the least noise
// would send a guest to and fro between hosts that are equally full.
constexpr double kMostHarm = 0.7;
constexpr int kNewForRests = 8;            // a guest is new on its host for so many times its rest
constexpr double kCaution = 1.5;           // for a relief that is foreseen from figures that waver
constexpr std::size_t kMostRefusals = 16;  // of migrations from one host
constexpr std::uint64_t kStepsForHarm = 6;

struct Option {
  Index guest{0};
  Index to{0};
  double worth{0};  // gain less cost
  double load{0};   // of the target; decides between equals
};

using Refused = std::vector<std::pair<Index, Index>>;

// With `pack` an empty host is taken last, lest the next round empty it again.
double target_load(const Draft& draft, Index guest, Index to) {
  const auto& host = draft.layout().host(to);
  if (draft.policy().goal == BalanceGoal::pack) return -static_cast<double>(host.guest_mib);
  const auto usage = host.usage + draft.layout().guest(guest).usage;
  return (usage.cpu + std::sqrt(std::max(usage.variance, 0.0))) / host.supply.cpus;
}

bool pays(const Draft& draft, Index guest, double relief, double harm) {
  return harm <= kMostHarm * relief && (relief - harm) * draft.horizon() > draft.cost(guest);
}

// After this migration it would pay to send a guest the other way that has come to the target
// lately, perhaps from this very source.
bool drives_one_back(Draft& draft, const Option& option) {
  auto& layout = draft.layout();
  const Index from = layout.guest(option.guest).host;
  layout.move(option.guest, option.to);
  const bool drives = std::ranges::any_of(layout.host(option.to).guests, [&](Index other) {
    const auto& one = layout.guest(other);
    const bool is_new =
        one.origin == from || one.scene->here_for < kNewForRests * draft.policy().rest;
    return other != option.guest && is_new && one.scene->movable &&
           pays(draft, other, kCaution * draft.relief(other), draft.harm(other, from));
  });
  layout.move_back(option.guest);
  return drives;
}

std::optional<Option> best_option(const Draft& draft, Index from, const Refused& refused) {
  const auto& layout = draft.layout();
  std::optional<Option> best;
  for (const Index guest : layout.host(from).guests) {
    if (!draft.ready(guest)) continue;
    const double relief = draft.relief(guest);
    if (relief <= 0) continue;
    const double most = relief * draft.horizon() - draft.cost(guest);
    if (most <= 0 || (best && most < best->worth)) continue;
    layout.spend(layout.hosts().size() * kStepsForHarm);
    for (Index to = 0; to < layout.hosts().size(); ++to) {
      // What a host is rid of by this plan may stay after all.
      const auto& host = layout.host(to);
      if (to == from || !host.open || !host.departed.empty() ||
          !draft.has_memory_to_spare(guest, to))
        continue;
      const double harm = draft.harm(guest, to);
      const double worth = most - harm * draft.horizon();
      if (harm > kMostHarm * relief || worth <= 0 || (best && worth < best->worth)) continue;
      const double load = target_load(draft, guest, to);
      if (best && std::tuple(-worth, load) >= std::tuple(-best->worth, best->load)) continue;
      if (draft.may_go(guest, to) && !std::ranges::contains(refused, std::pair(guest, to)))
        best = {guest, to, worth, load};
    }
  }
  return best;
}

std::string cpu_text(const Layout::Host& host) {
  auto text = name_of(host) + " is asked for " + cpus_text(host.usage.cpu) + " of its " +
              std::to_string(std::llround(host.supply.cpus)) + " processors";
  if (host.usage.variance >= 0.01)
    text += ", give or take " + cpus_text(std::sqrt(host.usage.variance));
  if (host.usage.steal >= 0.05) text += ", and its guests wait for " + cpus_text(host.usage.steal);
  return text;
}

// Names what the migration relieves most.
std::string contention_text(const Draft& draft, const Option& option) {
  const auto& guest = draft.layout().guest(option.guest);
  const auto& from = draft.layout().host(guest.host);
  const auto& to = draft.layout().host(option.to);
  const auto with = contention(from.usage, from.supply);
  const auto without = contention(from.usage - guest.usage, from.supply);
  const double cpu = with.cpu - without.cpu;
  const double network = with.network - without.network;
  const double disk = with.disk - without.disk;
  const double memory = draft.memory_relief(option.guest);
  const double most = std::max({cpu, network, disk, memory});
  if (cpu >= most)
    return cpu_text(from) + "; with this guest's " + cpus_text(guest.usage.cpu) + ", " +
           name_of(to) + " comes to " +
           percent_text((to.usage.cpu + guest.usage.cpu) / to.supply.cpus);
  if (memory >= most)
    return "tasks on " + name_of(from) + " wait for memory " +
           percent_text(from.scene->memory_pressure / 1000.0) + " of the time; this frees " +
           std::to_string(guest.resident_mib) + " MiB";
  const bool by_network = network >= most;
  const double link = by_network ? from.supply.network : from.supply.disk;
  const auto share = [&](const Usage& usage) {
    return percent_text((by_network ? usage.network : usage.disk) / link);
  };
  return std::string(by_network ? "network" : "disk") + " traffic on " + name_of(from) + " is " +
         share(from.usage) + " of what its link carries; this guest has " + share(guest.usage);
}

bool relieve(Draft& draft, Index host) {
  for (Refused refused; refused.size() < kMostRefusals && !draft.done();) {
    const auto option = best_option(draft, host, refused);
    if (!option) break;
    if (!drives_one_back(draft, *option) &&
        draft.add(option->guest, option->to, BalanceReason::contention,
                  contention_text(draft, *option)))
      return true;
    refused.emplace_back(option->guest, option->to);
  }
  return false;
}

double suffering(const Layout::Host& host) {
  return contention(host.usage, host.supply).total() +
         host.scene->memory_pressure / 1000.0 * host.supply.cpus;
}

}  // namespace

void lower_contention(Draft& draft) {
  const auto& layout = draft.layout();
  std::vector<std::pair<double, Index>> hosts;
  for (Index host = 0; host < layout.hosts().size(); ++host)
    if (const double suffers = suffering(layout.host(host));
        suffers > 0 && layout.host(host).arrived.empty())
      hosts.emplace_back(suffers, host);
  while (!hosts.empty() && !draft.done()) {
    const auto worst = std::ranges::max_element(hosts, {}, &std::pair<double, Index>::first);
    const auto& host = layout.host(worst->second);
    if (host.arrived.empty() && relieve(draft, worst->second))
      worst->first = suffering(host);
    else
      hosts.erase(worst);
  }
}

}  // namespace wardom::core::balancing
