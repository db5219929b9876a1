// The decider's side of commands to the whole domain: arm, disarm and shutdown, confirm-dead,
// trust-bmc, fence and power-on, a new policy for a guest without a host, and the maintenance of a
// host that is away. A command is answered once its effect is on the volume. One thread, pure.
#pragma once

#include <string>
#include <vector>

#include "libha/core/decider/investigator.hpp"
#include "libha/core/decider/scheduler.hpp"

namespace wardom::core {

// A command is answered within this time, if only to say that nobody acted on it.
inline constexpr Duration kOperatorPatience = std::chrono::seconds{15};
// How often the remaining disarm time is recorded. Each change of decider extends it by at most
// this, plus the time without a decider.
inline constexpr Duration kDisarmedRecord = std::chrono::seconds{60};

class AdminCommands {
 public:
  AdminCommands(const Evidence& evidence, const Board& board, OwnCell<Decision>& cell,
                const Liveness& liveness, Fencing& fencing, Investigator& investigator,
                const Assignments& assignments, Scheduler& scheduler)
      : evidence_(evidence),
        board_(board),
        cell_(cell),
        liveness_(liveness),
        fencing_(fencing),
        investigator_(investigator),
        assignments_(assignments),
        scheduler_(scheduler) {}

  // The command has been validated. A host that does not decide keeps only fence requests.
  void on_command(const OperatorAsk& command, bool deciding, Turn& turn);
  // This host begins to decide: the remaining disarm time counts from now.
  void on_takeover(Instant now) { disarm_recorded_at_ = now; }
  void drop_pending() { pending_.clear(); }

  // On every host. The decider answers the fence requests that are proved or have timed out.
  void poll_fencing(bool deciding, Turn& turn);
  // The rest only while this host decides.
  void count_down_disarm(Turn& turn);
  void answer_pending(Turn& turn);
  // Drops stored guest policies that a new holder has taken into its own table.
  void drop_adopted_policies();
  // The same for deferred maintenances.
  void drop_adopted_maintenances();
  Instant next_deadline() const;

 private:
  static constexpr std::size_t kMaxPending = 64;
  struct Pending {
    OperatorAsk command;
    Instant until;
  };

  void on_fence(const OperatorAsk& command, bool deciding, Turn& turn);
  void set_guest_policy(const OperatorAsk& command, Turn& turn);
  void power_on(const OperatorAsk& command, Turn& turn);
  void defer_maintenance(const OperatorAsk& command, Turn& turn);
  std::vector<Disarmed::Boot> present_boots(Instant now) const;
  bool is_back_from_shutdown(const Disarmed& disarmed) const;
  std::string why_not_fenced(const OperatorAsk& command, Instant now) const;

  const Evidence& evidence_;
  const Board& board_;
  OwnCell<Decision>& cell_;
  const Liveness& liveness_;
  Fencing& fencing_;
  Investigator& investigator_;
  const Assignments& assignments_;
  Scheduler& scheduler_;
  std::vector<Pending> pending_;  // not yet answered
  Instant disarm_recorded_at_{};
};

}  // namespace wardom::core
