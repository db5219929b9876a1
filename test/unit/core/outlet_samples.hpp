// Host 2 with two outlet sets beside its BMC. It was last heard at 0 ms.
#pragma once

#include <cstddef>
#include <cstdint>

#include "core/decider_samples.hpp"

namespace wardom::core::sample {

struct FedCluster : Cluster {
  explicit FedCluster(Duration poll = std::chrono::seconds{5}) {
    evidence.expect_outlets(kPeer, {{"a:2 + b:2", poll}, {"c:2", poll}});
    hear(kPeer, 0);
    hear(kThird, 0);
  }
  const MemberEvidence& peer() const { return evidence.of(kPeer); }
  void set_reads(std::size_t set, OutletState state, std::int64_t ms) {
    evidence.on_outlets(kPeer, set, {{}, state, {}}, at(ms), at(ms));
  }
  void bmc_reads(Power power, std::int64_t ms) {
    evidence.on_power(kPeer, power, "", at(ms), at(ms));
  }
};

}  // namespace wardom::core::sample
