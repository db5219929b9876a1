// What balancing makes of the domain as it stands: whether guests may migrate at all, which ones
// and where to, and what has become of a recorded move. Any host can tell. One thread, pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libha/core/balance/planner.hpp"
#include "libha/core/detect/evidence.hpp"
#include "libha/core/migration/planner.hpp"
#include "libha/core/model/balance_records.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/target_settings.hpp"
#include "libha/core/placement/capacity.hpp"

namespace wardom::core {

// One sentence; empty for `none`.
std::string hold_text(BalanceHold hold);

class BalanceSurvey {
 public:
  BalanceSurvey(const Evidence& evidence, const Board& board, const Capacity& capacity,
                const TargetSettings& settings)
      : evidence_(evidence),
        board_(board),
        capacity_(capacity),
        policy_(settings.balance),
        planner_(evidence, board, capacity, settings.migration),
        migrates_(settings.migrates) {}

  void set_clock(const LocalClock& clock) { clock_ = clock; }
  // In every tick: notes when this host has learnt of each verdict.
  void observe(Instant now);
  const BalancePolicy& policy() const { return policy_; }

  // What disturbs the domain goes before what only keeps a plan from being carried out.
  BalanceHold hold(Now now) const;
  // The same without `off`, which does not keep a person from balancing.
  BalanceHold hold_in_any_mode(Now now) const;
  // A host with fresh figures whose mode is not `act`; kNoHost: there is none.
  HostId cautious(Instant now) const;
  bool in_force(Instant now) const;

  BalanceScene scene(Instant now) const;
  // Why a move that has not begun is not to be made, holds and room aside; empty: it may be.
  std::string why_obsolete(const BalanceMove& move, Instant now) const;
  // Why the guest may not migrate there; empty: it may. `hosts`: Capacity::candidates().
  std::string why_misplaced(const BalanceMove& move, const std::vector<Candidate>& hosts,
                            Instant now) const;
  // The decider has assigned it, or its source has offered it.
  bool has_begun(const BalanceMove& move) const;
  // With the result that the tables show for it, if it is under way and they show one.
  RecordedMove with_result(RecordedMove recorded, WallTime now) const;

 private:
  struct Death {
    Incarnation boot;
    Instant known_since;
  };

  bool is_dead(const Claim& claim) const;
  const Claim* newest_claim(GuestId guest) const;
  const GuestEntry* held_on(GuestId guest, HostId host) const;
  bool recovers(const Decision& leading, Instant now) const;
  bool inquires(Instant now) const;
  bool evacuates() const;
  bool is_well(HostId host) const;
  SceneHost scene_host(Candidate candidate, Instant now) const;

  const Evidence& evidence_;
  const Board& board_;
  const Capacity& capacity_;
  const BalancePolicy policy_;
  const MigrationPlanner planner_;
  const bool migrates_;
  LocalClock clock_;
  std::uint64_t observed_revision_{0};  // of the board
  std::map<HostId, Death> deaths_;
};

}  // namespace wardom::core
