// What a member is told once, at its start. Values only.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libha/core/base/identity.hpp"
#include "libha/core/base/ids.hpp"
#include "libha/core/base/level.hpp"
#include "libha/core/base/timing.hpp"
#include "libha/core/model/outlets.hpp"
#include "libha/core/model/target_settings.hpp"
#include "libha/core/placement/placing.hpp"
#include "libha/core/site/other_domains.hpp"

namespace wardom::core {

struct MemberSettings {
  HostId self;
  DomainId domain{1};
  std::vector<HostId> members;            // sorted by id, self included
  std::vector<HostId> with_bmc;           // members whose BMC is configured
  std::map<HostId, Bits128> bmc_guids{};  // what their BMCs must report, according to wardom.toml
  std::map<HostId, std::vector<OutletSetSettings>> outlets{};  // confirmed, in their order
  std::map<HostId, std::string> bmc_names{};  // protocol and address of each BMC, its own too
  GuardSettings guard{};
  Timing timing;
  std::uint64_t config_digest{0};  // as in a beat
  Placing placing;
  bool stay_up{false};           // hosts may outlive their leases (fencing.hpp)
  bool ride_out{false};          // takes part in the rule of outage.hpp, without limit
  Duration majority_timeout{0};  // M of majority.hpp; 0: a majority extends no lease of this host
  bool grants_always{false};     // also while this host can use the volume; only for tests
  bool hurry_ring{false};        // shortens corosync's waits for a dead host (ring_control.hpp)
  TargetSettings guests;
  Levels speaks;          // the format levels that this daemon reads and writes
  std::uint64_t seed{0};  // of the ids drawn
  Identity identity{};
  // Of long_grants.hpp. All hosts must agree on it, so only the simulator changes it.
  Duration boot_timeout{std::chrono::minutes{10}};
};

}  // namespace wardom::core
