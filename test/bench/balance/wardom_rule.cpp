#include "test/bench/balance/wardom_rule.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libha/core/balance/demand.hpp"
#include "libha/core/balance/planner.hpp"
#include "test/bench/balance/trace.hpp"

namespace wardom::replay {
namespace {

constexpr Duration kStep = std::chrono::seconds{static_cast<int>(kStepSeconds)};

// A guest as the host that has it knows it.
struct Followed {
  core::DemandEstimator estimator;
  std::size_t host{0};
  Instant came{};
};

class WardomRule final : public Rule {
 public:
  explicit WardomRule(const core::BalancePolicy& policy) : policy_(policy) {}

  std::vector<Move> decide(const View& view) override {
    now_ = Instant{kStep * static_cast<std::int64_t>(view.step + 1)};
    followed_.resize(view.guests.size());
    for (std::size_t index = 0; index < view.guests.size(); ++index) follow(view, index);
    if (view.migrating) return {};
    std::vector<Move> moves;
    for (const auto& move : core::plan_balance(scene_of(view)).moves)
      moves.push_back({move.guest.bytes[0] * std::size_t{256} + move.guest.bytes[1],
                       move.to.value - std::size_t{1}});
    return moves;
  }

 private:
  void follow(const View& view, std::size_t index) {
    const auto& guest = view.guests[index];
    auto& followed = followed_[index];
    if (!guest.runs) {
      followed.reset();
      return;
    }
    const core::GuestLoad load{.guest = guest_id(index),
                               .vcpus = guest.vcpus,
                               .cpus = guest.used,
                               .steal = guest.steal,
                               .memory_mib = guest.resident_mib,
                               .disk_bytes_per_second = guest.disk_kib_per_second * 1024,
                               .network_bytes_per_second = guest.network_kib_per_second * 1024};
    if (!followed || followed->host != guest.host) {
      core::DemandEstimator estimator(policy_.interval);
      if (followed)
        if (const auto demand = followed->estimator.demand()) estimator.seed(*demand);
      estimator.observe(load, now_ - kStep);  // the sample covers the whole step
      // Those of the first step ran before the trace began.
      followed = Followed{estimator, guest.host, now_ - (view.step == 0 ? policy_.rest : kStep)};
    }
    followed->estimator.observe(load, now_);
  }

  core::BalanceScene scene_of(const View& view) const {
    core::BalanceScene scene{.policy = policy_};
    const auto total_mib = view.host_mib + scene.placement.reserve_mib;
    for (std::size_t host = 0; host < view.free_mib.size(); ++host) {
      const Load load{0, view.host_cpus, total_mib, total_mib};
      scene.hosts.push_back({.candidate = {.host = host_id(host), .load = load, .cpu_demand = 0},
                             .known = true,
                             .pace = kPace});
    }
    std::vector<double> used(scene.hosts.size());
    scene.guests.reserve(view.guests.size());
    for (std::size_t index = 0; index < view.guests.size(); ++index) {
      const auto& guest = view.guests[index];
      if (!guest.runs) continue;
      const auto demand = followed_[index]->estimator.demand();
      core::Seeker seeker{.guest = guest_id(index),
                          .name = std::to_string(index),
                          .memory_kib = guest.memory_mib * 1024,
                          .vcpus = guest.vcpus};
      if (demand) seeker.cpu = demand->cpu;
      auto& host = scene.hosts[guest.host].candidate;
      host.held_mib += guest.need_mib;
      host.load.memory_free_mib -=
          std::min(host.load.memory_free_mib, static_cast<std::uint64_t>(guest.resident_mib));
      host.cpu_demand = host.cpu_demand.value_or(0) + seeker.cpu.value_or(0);
      ++host.guests;
      used[guest.host] += guest.used;
      host.load.cpu_permille = static_cast<std::uint32_t>(1000 * used[guest.host] / view.host_cpus);
      scene.guests.push_back({.seeker = std::move(seeker),
                              .host = host.host,
                              .demand = demand,
                              .here_for = now_ - followed_[index]->came});
    }
    return scene;
  }

  core::BalancePolicy policy_;
  Instant now_;
  std::vector<std::optional<Followed>> followed_;
};

}  // namespace

GuestId guest_id(std::size_t index) {
  GuestId id;
  id.bytes = {static_cast<std::uint8_t>(index >> 8U), static_cast<std::uint8_t>(index), 1};
  return id;
}

HostId host_id(std::size_t index) { return HostId{static_cast<std::uint16_t>(index + 1)}; }

std::unique_ptr<Rule> wardom_rule(const core::BalancePolicy& policy) {
  return std::make_unique<WardomRule>(policy);
}

}  // namespace wardom::replay
