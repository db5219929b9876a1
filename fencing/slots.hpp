// The heartbeat slots of a domain, read from the state volume without wardomd or the keeper.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <vector>

#include "libha/config/config.hpp"
#include "libha/core/base/result.hpp"

namespace wardom::fencing {

struct SlotSeen {
  HostId host;
  Bits128 dmi_uuid;
  std::uint64_t boot{0};  // the number of its incarnation
  std::uint64_t sequence{0};
};
using Slots = std::map<HostId, SlotSeen>;

// Those that are valid. Returns within `timeout` also where the storage hangs: a child process
// reads. Error: why the volume cannot be read.
Result<Slots> read_slots(const Config& config, const std::vector<HostId>& hosts,
                         std::chrono::milliseconds timeout);

// The same boot has written a heartbeat between the two reads.
bool grew(HostId host, const Slots& before, const Slots& after);

}  // namespace wardom::fencing
