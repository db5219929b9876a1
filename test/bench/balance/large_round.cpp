#include "test/bench/balance/large_round.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <ctime>
#include <fstream>
#include <random>
#include <string>
#include <utility>

#include "libha/core/balance/planner.hpp"
#include "test/bench/balance/rule.hpp"
#include "test/bench/balance/wardom_rule.hpp"

namespace wardom::replay {
namespace {

double peak_resident_mib() {
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);)
    if (line.starts_with("VmHWM:")) return std::stod(line.substr(6)) / 1024;
  return 0;
}

// Every fifth guest has a rule, and each holds: no move is spent on mending one.
GuestRules large_rules(std::size_t guest) {
  const std::size_t host = guest % kLargeHosts;
  GuestRules rules;
  if (guest % 20 == 0) rules.apart = {"group-" + std::to_string(guest / 100)};
  if (guest % 20 == 1) rules.avoid = {host_id((host + 1) % kLargeHosts)};
  if (guest % 20 == 2) rules.prefer = {host_id(host), host_id((host + 2) % kLargeHosts)};
  if (guest % 20 == 3) rules.labels = {"label-" + std::to_string(host % 5)};
  return rules;
}

// Every third host is asked for some 120 % of its processors, the others for 50 %.
core::BalanceScene large_scene(const core::BalancePolicy& policy) {
  constexpr std::uint64_t kHostMib = 640 * 1024;
  core::BalanceScene scene{.policy = policy};
  scene.placement.tolerate = 1;
  for (std::size_t index = 0; index < kLargeHosts; ++index) {
    core::Candidate host{.host = host_id(index),
                         .load = {index % 3 == 0 ? 1000U : 500U, 48, kHostMib, kHostMib},
                         .labels = {"label-" + std::to_string(index % 5)},
                         .offers = {"interface:", "interface:br0", "machine:"}};
    for (int minor = 10; minor < 90; ++minor)
      host.offers.push_back("machine:pc-q35-" + std::to_string(minor));
    scene.hosts.push_back({.candidate = std::move(host), .known = true, .pace = kPace});
  }
  std::mt19937_64 random(1);
  const auto below = [&](std::uint32_t n) { return static_cast<std::uint32_t>(random() % n); };
  for (std::size_t index = 0; index < kLargeGuests; ++index) {
    const bool crowded = index % kLargeHosts % 3 == 0;
    const std::uint32_t memory_mib = 1024U << below(6);
    const std::uint32_t cpu = below(crowded ? 3000 : 1200);
    core::Seeker seeker{.guest = guest_id(index),
                        .name = "guest-" + std::to_string(index),
                        .memory_kib = memory_mib * std::uint64_t{1024},
                        .vcpus = 4 + below(5),
                        .rules = large_rules(index),
                        .needs = {"interface:br0", "machine:pc-q35-72"},
                        .cpu = cpu};
    auto& host = scene.hosts[index % kLargeHosts].candidate;
    host.held_mib += core::need_mib(seeker.memory_kib);
    host.load.memory_free_mib -= memory_mib / 2;
    host.cpu_demand = host.cpu_demand.value_or(0) + cpu;
    ++host.guests;
    host.apart.insert(host.apart.end(), seeker.rules.apart.begin(), seeker.rules.apart.end());
    const core::Demand demand{cpu,         cpu / 5,    crowded ? cpu / 6 : 0, memory_mib / 2,
                              below(9000), below(9000)};
    scene.guests.push_back({.seeker = std::move(seeker),
                            .host = host.host,
                            .demand = demand,
                            .here_for = std::chrono::hours{24}});
  }
  return scene;
}

}  // namespace

RoundCost measure_large_round(const core::BalancePolicy& policy) {
  const double before_mib = peak_resident_mib();
  const auto scene = large_scene(policy);
  std::array<double, 5> ms{};
  std::size_t moves = 0;
  for (double& took : ms) {
    const auto began = std::clock();
    moves = core::plan_balance(scene).moves.size();
    took = 1000 * static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC;
  }
  std::ranges::sort(ms);
  return {ms[ms.size() / 2], ms.back(), peak_resident_mib() - before_mib, moves};
}

}  // namespace wardom::replay
