// How many of the others' beats each link of this host loses. Pure; one thread.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>

#include "libha/core/base/timing.hpp"
#include "libha/core/model/records.hpp"

namespace wardom::daemon {

class BeatLoss {
 public:
  explicit BeatLoss(const Timing& timing) : outage_(timing.suspect_after) {}

  void on_beat(const Beat& beat, Instant now);
  // In percent, since the last answer, from the peer that loses least: what only some peers' beats
  // suffer is not this host's fault. nullopt: too few beats have been sent yet.
  std::optional<double> take(Link link);

 private:
  struct Stream {
    std::uint64_t run{0};
    Sequence sequence;
    Instant last;
    std::uint64_t sent{0};
    std::uint64_t received{0};
  };

  Duration outage_;  // a longer silence is a dead link or host, and no loss
  std::array<std::map<HostId, Stream>, kLinks> streams_;
};

}  // namespace wardom::daemon
