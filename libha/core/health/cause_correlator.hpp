// Tells a host's own causes from those that it shares with others: the room's, a feed's, a
// switch's or the store's. Runs on the decider, by its clock alone.
//
// A cause that may be shared counts as `watch` for the settling time, anew whenever it gets graver.
// It is shared, and stays at `watch`, if another host shows the same component, however slightly,
// and the two began or got graver within an hour of each other.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "libha/core/model/health_records.hpp"

namespace wardom::core {

struct HostRecord {
  HostId host;
  const HealthRecord* record{nullptr};
};

class CauseCorrelator {
 public:
  explicit CauseCorrelator(const HealthPolicy& policy);

  // Another host has decided meanwhile: weigh() goes by its ruling again.
  void forget() { tracks_.clear(); }
  // A ruling, with no brake but this one, for each of these living hosts that has a cause or is on
  // probation. `before`: the last ruling, of whichever decider.
  std::vector<HostRuling> weigh(const std::vector<HostRecord>& hosts, const HealthRuling& before,
                                Instant now);

 private:
  // A host's causes of one component that may be shared.
  struct Track {
    HealthState peak{HealthState::watch};
    HealthState counted{HealthState::watch};
    Instant rose{};  // to its peak
    Instant shown{};
    std::optional<Instant> shared_until{};
    bool settled{false};
    bool inherited{false};  // `rose` is only when this decider saw it first
  };

  void follow(HostId host, const HealthCause& cause, const HostRuling* before, Instant now);
  void correlate(Instant now);
  static bool go_together(const Track& one, const Track& other);
  HostRuling ruling_of(const HostRecord& host) const;

  const Duration settling_;
  const Duration linger_;  // a room cools one host after another, and a collector may restart
  std::map<Component, std::map<HostId, Track>> tracks_;
};

}  // namespace wardom::core
