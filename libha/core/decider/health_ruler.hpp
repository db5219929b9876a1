// Keeps the decision's ruling on the hosts' health up to date, and tells what changes (decision
// 0053). The rules are in core/health. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "libha/core/decider/scheduler.hpp"
#include "libha/core/detect/liveness.hpp"
#include "libha/core/health/cause_correlator.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {

class HealthRuler {
 public:
  HealthRuler(const Board& board, OwnCell<Decision>& cell, const Liveness& liveness,
              const Capacity& capacity, const Scheduler& scheduler, const HealthPolicy& policy)
      : board_(board),
        cell_(cell),
        liveness_(liveness),
        capacity_(capacity),
        scheduler_(scheduler),
        policy_(policy),
        correlator_(policy) {}

  // The decision has been filled with the previous decider's ruling.
  void on_takeover();
  // `written_anyway`: this tick has changed the decision. `inquires`: a verdict may be near.
  void tick(bool written_anyway, bool inquires, Turn& turn);

 private:
  // The one check of the room that a tick may make.
  struct RoomCheck {
    bool allowed{false};
    bool put_off{false};  // a host waits for it
  };

  bool lives(HostId host, Instant now) const;
  bool awaits_repair(HostId host) const;
  HealthRuling rule(bool recovering, RoomCheck& check, Instant now);
  std::optional<bool> has_spare_room(const std::vector<HostId>& emptied, RoomCheck& check,
                                     Instant now);
  void tell(const HealthRuling& ruling, Turn& turn) const;

  const Board& board_;
  OwnCell<Decision>& cell_;
  const Liveness& liveness_;
  const Capacity& capacity_;
  const Scheduler& scheduler_;
  const HealthPolicy policy_;
  CauseCorrelator correlator_;
  std::optional<Instant> deferred_since_;
  std::uint64_t seen_revision_{0};
  Instant changed_at_;  // of the decision: a recovery that still advances is not held up
  std::map<HostId, Instant> lacked_room_;
};

}  // namespace wardom::core
