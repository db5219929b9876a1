// Gives the lease up while this host holds nothing, and takes it again before anything that wardomd
// writes or lists passes the keeper (decision 0039). Runs on the loop's thread and never waits.
#pragma once

#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "agents/keeper/daemon_server.hpp"
#include "agents/keeper/idle_check.hpp"
#include "agents/keeper/lease.hpp"
#include "libha/core/lease/idle_gate.hpp"

namespace wardom::keeper {

class IdleLease {
 public:
  struct Actions {
    std::function<void()> beat_now;
    std::function<void(Session, wire::DaemonMessage)> carry_out;  // a request that has waited
    std::function<void(Session, const wire::KeeperMessage&)> answer;
  };
  // What the keeper knows when a heartbeat is acknowledged.
  struct Facts {
    const disk::VolumeFile* volume{nullptr};
    DomainId domain;
    Owner self;
    bool empty{false};   // no guest is listed, and no write is under way
    bool steady{false};  // the volume is in use, and the keeper does not stop
  };

  IdleLease(Lease& lease, disk::Completions& completions, Actions actions);

  // Puts `idle` in the place of a lease that the slot would publish.
  IdleGate::Stamp mark(Slot& slot) const;
  void acknowledged(IdleGate::Stamp stamp, const Facts& facts, Instant now);
  // True: the request waits for the lease, and has been moved from.
  bool defers(Session session, wire::DaemonMessage& request, Instant now);
  bool has_deferred() const { return !deferred_.empty(); }
  // Refuses what has waited for `timeout`, or whose daemon is gone.
  void tick(std::optional<Session> connected, Duration timeout, Instant now);

 private:
  void refuse_deferred();

  Lease& lease_;
  Actions actions_;
  IdleGate gate_;
  IdleCheck check_;
  std::vector<std::pair<Session, wire::DaemonMessage>> deferred_;  // in the order of arrival
  Instant deferred_since_;
};

}  // namespace wardom::keeper
