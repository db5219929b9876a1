#include "libha/core/balance/contention.hpp"

#include <algorithm>
#include <cmath>

namespace wardom::core::balancing {
namespace {

// Demand is taken to reach so many spreads to either side of its mean.
constexpr double kSpreads = 3;
// And at least this share of the supply.
constexpr double kLeastReach = 0.1;
// An overload that may come counts for so much of one that is there.
constexpr double kRiskWeight = 0.3;
// Tasks queue once less than so many processors are idle, or this share of a small host.
constexpr double kQueueingCpus = 0.75;
constexpr double kQueueingShare = 0.375;
constexpr double kComfortableShare = 0.8;  // of the supply
constexpr double kComfortableSteal = 0.1;  // of the supply
// A link that is short by a tenth counts as processors that are short by a twentieth.
constexpr double kLinkWeight = 0.5;

// As a share of the supply: the overload, and what a triangular distribution about the mean is
// expected to add to it. Overload counts once more by its square, so that it is shared out where
// it cannot be avoided.
double shortfall(double mean, double variance, double supply) {
  if (supply <= 0) return 0;
  const double least = kLeastReach * supply;
  const double reach_squared = kSpreads * kSpreads * std::max(variance, 0.0) + least * least;
  const double excess = mean - supply;
  if (excess < 0 && excess * excess >= reach_squared) return 0;
  const double tail = std::max(std::sqrt(reach_squared) - std::abs(excess), 0.0);
  const double overload = std::max(excess, 0.0) / supply;
  return kRiskWeight * tail * tail * tail / (6 * reach_squared * supply) +
         overload * (1 + overload);
}

// In processors. It matters on hosts that have few.
double queueing(double mean, double cpus) {
  const double reach = std::min(kQueueingCpus, kQueueingShare * cpus);
  const double tail = std::max(reach - std::abs(mean - cpus), 0.0);
  return (1 - kRiskWeight) * tail * tail * tail / (6 * reach * reach);
}

}  // namespace

Usage usage_of(const Demand& demand) {
  const double spread = demand.cpu_spread / 1000.0;
  return {demand.cpu / 1000.0, spread * spread, demand.steal / 1000.0,
          static_cast<double>(demand.network_kib_per_second),
          static_cast<double>(demand.disk_kib_per_second)};
}

// The storage is shared, so only a host's way to it can be relieved. Nothing measures that: it is
// taken to be as fast as the faster of the host's two known links.
Supply supply_of(const SceneHost& host) {
  const double network = host.network_kib_per_second;
  const double migration = static_cast<double>(host.pace.bytes_per_second) / 1024;
  return {std::max<double>(host.candidate.load.cpus, 1), network,
          network > 0 ? std::max(network, migration) : 0};
}

Contention contention(const Usage& usage, const Supply& supply) {
  return {supply.cpus * shortfall(usage.cpu, usage.variance, supply.cpus) +
              queueing(usage.cpu, supply.cpus),
          supply.cpus * kLinkWeight * shortfall(usage.network, 0, supply.network),
          supply.cpus * kLinkWeight * shortfall(usage.disk, 0, supply.disk)};
}

bool comfortable(const Usage& usage, const Supply& supply) {
  return usage.steal <= kComfortableSteal * supply.cpus &&
         contention(usage, supply.times(kComfortableShare)).total() <= 0;
}

}  // namespace wardom::core::balancing
