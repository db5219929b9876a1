// Plans of balancing, its state, and the commands that carry a plan out.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "libha/api/migrations.hpp"
#include "libha/core/model/balance.hpp"

namespace wardom::core {

BOOST_DESCRIBE_ENUM(BalanceGoal, spread, pack)
BOOST_DESCRIBE_STRUCT(RuleConflict, (), (guests, what))

}  // namespace wardom::core

namespace wardom::api {

struct BalanceRoute {
  std::string uuid{};
  std::string from{};
  std::string to{};
  friend bool operator==(const BalanceRoute&, const BalanceRoute&) = default;
};
BOOST_DESCRIBE_STRUCT(BalanceRoute, (), (uuid, from, to))

struct BalanceMove {
  std::string guest{};
  BalanceRoute route{};
  std::string reason{};
  std::string why{};
  double gain_cpu_s{0};
  double cost_cpu_s{0};
  std::int64_t time_ms{0};
};
BOOST_DESCRIBE_STRUCT(BalanceMove, (), (guest, route, reason, why, gain_cpu_s, cost_cpu_s, time_ms))
inline void json_keys(mapping::Keys<BalanceMove>& keys) {
  keys.may_lack().flatten(&BalanceMove::route);
}

struct BalanceAdvice {
  std::vector<BalanceMove> moves{};
  std::vector<core::RuleConflict> conflicts{};
};
BOOST_DESCRIBE_STRUCT(BalanceAdvice, (), (moves, conflicts))

struct BalanceHold {
  std::string by{};
  std::string why{};
};
BOOST_DESCRIBE_STRUCT(BalanceHold, (), (by, why))

// What a plan and the state begin with.
struct BalanceSummary {
  std::string mode{};
  bool in_force{false};
  std::optional<std::string> kept_from_acting_by{};  // a host with another mode
  std::string goal{};
  unsigned eagerness{0};
  std::int64_t interval_ms{0};
  std::optional<BalanceHold> held{};
  std::vector<BalanceMove> round{};  // under way
};
BOOST_DESCRIBE_STRUCT(BalanceSummary, (),
                      (mode, in_force, kept_from_acting_by, goal, eagerness, interval_ms, held,
                       round))

struct BalanceLoad {
  std::int64_t cpu_percent{0};
  std::int64_t memory_percent{0};
};
BOOST_DESCRIBE_STRUCT(BalanceLoad, (), (cpu_percent, memory_percent))

struct BalanceHost {
  std::string name{};
  bool known{false};
  std::optional<std::string> why{};  // it takes no part, and has no loads
  std::optional<BalanceLoad> before{};
  std::optional<BalanceLoad> after{};
};
BOOST_DESCRIBE_STRUCT(BalanceHost, (), (name, known, why, before, after))

// none: as wardom.toml has it.
struct BalancePlanRequest {
  std::optional<core::BalanceGoal> goal{};
  std::optional<unsigned> eagerness{};
};
BOOST_DESCRIBE_STRUCT(BalancePlanRequest, (), (goal, eagerness))
inline void json_keys(mapping::Keys<BalancePlanRequest>& keys) {
  keys.omit_default().limit({core::kLeastEagerness, core::kMostEagerness},
                            &BalancePlanRequest::eagerness);
}
struct BalancePlan : BalanceSummary, BalanceAdvice {
  std::vector<BalanceHost> hosts{};
  std::vector<core::RuleConflict> postponed{};  // broken rules that a later plan may fix
};
BOOST_DESCRIBE_STRUCT(BalancePlan, (BalanceSummary, BalanceAdvice), (hosts, postponed))
inline void json_keys(mapping::Keys<BalancePlan>& keys) {
  keys.may_lack().require(&BalancePlan::moves);
}
struct PlanBalance : Command<BalancePlanRequest, BalancePlan> {
  static constexpr std::string_view kName = "balance-plan";
};

struct BalanceMayApplyRequest {
  bool now{false};     // also outside the windows
  bool begins{false};  // before a plan's first move
};
BOOST_DESCRIBE_STRUCT(BalanceMayApplyRequest, (), (now, begins))
inline void json_keys(mapping::Keys<BalanceMayApplyRequest>& keys) { keys.may_lack(); }
// Refused while no migration is to begin.
struct MayApplyBalance : Command<BalanceMayApplyRequest, NoArguments> {
  static constexpr std::string_view kName = "balance-may-apply";
};

BOOST_DEFINE_ENUM_CLASS(AllMoves, all)
struct BalanceApplyRequest {
  BalancePlanRequest plan{};
  std::variant<AllMoves, std::vector<BalanceRoute>> moves{};  // each must be in the new plan
  bool now{false};
};
BOOST_DESCRIBE_STRUCT(BalanceApplyRequest, (), (plan, moves, now))
inline void json_keys(mapping::Keys<BalanceApplyRequest>& keys) {
  keys.may_lack(&BalanceApplyRequest::now).flatten(&BalanceApplyRequest::plan);
}

BOOST_DEFINE_ENUM_CLASS(AppliedMoveState, waiting, migrating, done, failed, skipped, unknown)
struct AppliedMove {
  AppliedMoveState state{AppliedMoveState::unknown};
  std::optional<std::string> why{};  // it is not done
  std::string id{};                  // of its migration
  std::string guest{};
  BalanceRoute route{};
};
BOOST_DESCRIBE_STRUCT(AppliedMove, (), (state, why, id, guest, route))
inline void json_keys(mapping::Keys<AppliedMove>& keys) {
  keys.may_lack().tolerate_wrong_values().flatten(&AppliedMove::route);
}

struct AppliedPlan {
  std::string by{};
  WallTime since_ms{};
  bool finished{false};
  std::vector<AppliedMove> moves{};
  std::optional<BalancePlan> plan{};  // only in the reply to a request for all moves
};
BOOST_DESCRIBE_STRUCT(AppliedPlan, (), (by, since_ms, finished, moves, plan))
inline void json_keys(mapping::Keys<AppliedPlan>& keys) { keys.omit_default(&AppliedPlan::plan); }
// Answered before the first move.
struct ApplyBalance : Command<BalanceApplyRequest, AppliedPlan> {
  static constexpr std::string_view kName = "balance-apply";
};

struct AboutMove {
  std::string id{};                           // of an AppliedMove
  std::optional<Milliseconds> patience_ms{};  // of a wait
};
BOOST_DESCRIBE_STRUCT(AboutMove, (), (id, patience_ms))
inline void json_keys(mapping::Keys<AboutMove>& keys) { keys.omit_default(); }
struct WaitForMove : Command<AboutMove, MigrateReply> {
  static constexpr std::string_view kName = "balance-wait";
};
// Stops the plan with that move. The migration that is under way goes on.
struct StopBalance : Command<AboutMove, NoArguments> {
  static constexpr std::string_view kName = "balance-stop";
};

struct BalanceState : BalanceSummary {
  WallTime now_ms{};
  std::optional<BalanceAdvice> advice{};  // the decider's
};
BOOST_DESCRIBE_STRUCT(BalanceState, (BalanceSummary), (now_ms, advice))

struct BalanceStatus : BalanceState {
  std::vector<Migration> moved{};
  std::vector<SilentHost> silent{};
  std::optional<AppliedPlan> applying{};  // under way on this host, or the last one
};
BOOST_DESCRIBE_STRUCT(BalanceStatus, (BalanceState), (moved, silent, applying))
struct GetBalanceStatus : Command<NoArguments, BalanceStatus> {
  static constexpr std::string_view kName = "balance-status";
};

using BalanceCommands = std::tuple<PlanBalance, MayApplyBalance, ApplyBalance, WaitForMove,
                                   StopBalance, GetBalanceStatus>;

}  // namespace wardom::api
