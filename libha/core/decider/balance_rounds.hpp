// The rounds of balancing (decision 0060): has a plan made once in an interval, tells it as advice,
// and with `act` records its moves in the decision, and later their results. It runs on every host,
// to answer for all of that; only the decider plans. One thread, pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libha/core/balance/failure_rests.hpp"
#include "libha/core/balance/survey.hpp"
#include "libha/core/decider/investigator.hpp"
#include "libha/core/decider/scheduler.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class BalanceRounds {
 public:
  BalanceRounds(const Evidence& evidence, const Board& board, OwnCell<Decision>& cell,
                const Capacity& capacity, const Investigator& investigator,
                const Scheduler& scheduler, const TargetSettings& settings)
      : self_(evidence.self()),
        board_(board),
        cell_(cell),
        capacity_(capacity),
        investigator_(investigator),
        scheduler_(scheduler),
        survey_(evidence, board, capacity, settings),
        rests_(settings.balance) {}

  void set_clock(const LocalClock& clock) { survey_.set_clock(clock); }
  void on_advice(const BalanceAdvice& advice, Instant now);
  void on_planned(const BalancePlanned& planned);
  // The decision has been filled with the previous decider's moves.
  void on_takeover(Instant now);
  // In every tick of every host.
  void observe(bool deciding, Now now);
  // On the decider, after all else. `written_anyway`: this tick has changed the decision.
  void tick(bool written_anyway, Turn& turn);
  // false: the request is for a move of the round, and is not to be granted now.
  bool admits(const PleaseAssign& request, Turn& turn);

  BalanceScene scene(Instant now) const;
  BalanceView view(Instant now) const;

 private:
  const std::vector<RecordedMove>& moves() const;
  bool is_urgent(Instant now) const;
  BalanceHold hold(Now now) const;
  bool has_figures_since(Instant since, Instant now) const;
  void order_plan(Turn& turn);
  void advise(const BalancePlan& plan, Turn& turn);
  void begin_round(const BalancePlan& plan, Turn& turn);
  void follow_round(bool written_anyway, Turn& turn);
  RecordedMove judged(const RecordedMove& recorded, BalanceHold held, Now now) const;
  void record(std::vector<RecordedMove> moves, Turn& turn);

  const HostId self_;
  const Board& board_;
  OwnCell<Decision>& cell_;
  const Capacity& capacity_;
  const Investigator& investigator_;
  const Scheduler& scheduler_;
  BalanceSurvey survey_;
  FailureRests rests_;
  bool deciding_{false};
  Now observed_{};
  std::uint64_t observed_revision_{0};  // of the board
  std::optional<Ticket> planning_;
  std::optional<BalancePlan> planned_;
  Instant ordered_at_;    // the last plan
  Instant disturbed_at_;  // older figures do not show where the guests are
  Instant advanced_at_;   // the round has begun, or a migration of it was in progress
  std::optional<BalanceAdvice> advice_;
  Instant advised_at_;
};

}  // namespace wardom::core
