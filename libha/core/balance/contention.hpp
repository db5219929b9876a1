// What guests lose by sharing a host: the measure that balancing lowers. Pure.
#pragma once

#include "libha/core/balance/planner.hpp"
#include "libha/core/model/balance.hpp"

namespace wardom::core::balancing {

// The demand of one guest or of several. Processor time is in processors, traffic in KiB/s.
struct Usage {
  double cpu{0};
  double variance{0};  // of `cpu`
  double steal{0};
  double network{0};
  double disk{0};

  friend Usage operator+(const Usage& a, const Usage& b) {
    return {a.cpu + b.cpu, a.variance + b.variance, a.steal + b.steal, a.network + b.network,
            a.disk + b.disk};
  }
  friend Usage operator-(const Usage& a, const Usage& b) {
    return {a.cpu - b.cpu, a.variance - b.variance, a.steal - b.steal, a.network - b.network,
            a.disk - b.disk};
  }
};
Usage usage_of(const Demand& demand);

// What a host has, in the units of Usage. Traffic of 0: unknown, and so never short.
struct Supply {
  double cpus{1};
  double network{0};
  double disk{0};
  Supply times(double factor) const { return {cpus * factor, network * factor, disk * factor}; }
};
Supply supply_of(const SceneHost& host);

// The processors' worth of time that guests are expected to wait for. Exactly 0 on a host with room
// to spare.
struct Contention {
  double cpu{0};
  double network{0};
  double disk{0};
  double total() const { return cpu + network + disk; }
};
Contention contention(const Usage& usage, const Supply& supply);

// There is no contention, and there would be none with somewhat more load.
bool comfortable(const Usage& usage, const Supply& supply);

}  // namespace wardom::core::balancing
