// The domains on which a trace is replayed: equal hosts, so small that a balancer has work to do.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "test/bench/balance/trace.hpp"

namespace wardom::replay {

struct Packing {
  std::size_t hosts{8};       // of each domain
  std::size_t domains{0};     // 0: one for every 21 guests per host
  double host_mhz{0};         // 0: by the load
  std::uint64_t host_mib{0};  // 0: by the guests' memory
};

struct Domain {
  std::vector<const TraceGuest*> guests{};  // the largest first
  std::size_t steps{0};
  std::size_t hosts{0};
  std::uint32_t host_cpus{0};
  double cpu_mhz{0};          // of each of these
  std::uint64_t host_mib{0};  // that guests can have, with QEMU's share
};

// What a guest takes of Domain::host_mib.
std::uint64_t need_mib(const TraceGuest& guest);

// Shuffles the guests by `seed` and deals them out.
std::vector<Domain> deal(const Trace& trace, const Packing& packing, std::uint64_t seed);

}  // namespace wardom::replay
