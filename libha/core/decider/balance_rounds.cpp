#include "libha/core/decider/balance_rounds.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <ranges>
#include <utility>

#include "libha/core/base/host_text.hpp"

namespace wardom::core {
namespace {

// A round is given up when none of its migrations has been in progress for so long.
constexpr Duration kRoundIdleTimeout = std::chrono::minutes{10};
// A plan is recorded no later than this after its scene was taken.
constexpr Duration kPlanValidFor = std::chrono::seconds{10};
// Every write of the decision carries them, that of a verdict too.
constexpr std::size_t kRememberedMoves = 16;

bool is_under_way(const RecordedMove& one) { return one.result == MoveResult::under_way; }

// The plan is worth knowing, though it cannot be carried out.
bool allows_advice(BalanceHold hold) {
  return hold == BalanceHold::none || hold == BalanceHold::disarmed ||
         hold == BalanceHold::no_migration || hold == BalanceHold::window;
}

std::string way_text(const BalanceMove& move) {
  return "from " + host_text(move.from) + " to " + host_text(move.to);
}

void note_move(Severity severity, const BalanceMove& move, const std::string& text, Turn& turn) {
  turn.note(
      {severity, "balance", kNoHost, move.guest, RecoveryId{}, Step::none, move.name + " " + text});
}

void note_result(const RecordedMove& one, Turn& turn) {
  const auto way = way_text(one.move);
  if (one.result == MoveResult::done)
    note_move(Severity::info, one.move, "has migrated " + way, turn);
  else if (one.result == MoveResult::failed)
    note_move(Severity::warning, one.move, "has failed to migrate " + way + ": " + one.detail,
              turn);
  else
    note_move(Severity::notice, one.move, "does not migrate " + way + ": " + one.detail, turn);
}

}  // namespace

// ---- on every host ------------------------------------------------------------------------------

void BalanceRounds::on_advice(const BalanceAdvice& advice, Instant now) {
  if (advice.from != board_.lead().host) return;
  advice_ = advice;
  advised_at_ = now;
}

void BalanceRounds::observe(bool deciding, Now now) {
  deciding_ = deciding;
  observed_ = now;
  survey_.observe(now.at);
  if (!deciding) planned_.reset();
  if (std::exchange(observed_revision_, board_.revision()) != board_.revision())
    rests_.follow(moves(), now.at);
}

const std::vector<RecordedMove>& BalanceRounds::moves() const {
  return (deciding_ ? cell_.wanted() : board_.decision(board_.newest_decision().host).record)
      .balance;
}

// A verdict or an assignment may be due, and would wait for a write of the decision.
bool BalanceRounds::is_urgent(Instant now) const {
  return investigator_.urgent(now) || cell_.wanted().looks_back || scheduler_.recovering();
}

// The decider knows some of it before the volume shows it.
BalanceHold BalanceRounds::hold(Now now) const {
  const auto held = survey_.hold(now);
  if (!deciding_ || !allows_advice(held)) return held;
  if (!cell_.wanted().groups.empty()) return BalanceHold::split;
  if (investigator_.urgent(now.at)) return BalanceHold::inquiry;
  if (is_urgent(now.at)) return BalanceHold::recovery;
  return cell_.wanted().disarmed ? BalanceHold::disarmed : held;
}

BalanceScene BalanceRounds::scene(Instant now) const {
  auto scene = survey_.scene(now);
  for (auto& guest : scene.guests)
    if (rests_.rests(guest.seeker.guest, now)) guest.movable = false;
  return scene;
}

BalanceView BalanceRounds::view(Instant now) const {
  const WallTime wall{observed_.wall.ms + whole_ms(now - observed_.at)};
  BalanceView view{survey_.policy(), survey_.in_force(now)};
  if (view.policy.mode == BalanceMode::act) view.cautious = survey_.cautious(now);
  view.hold = hold({now, wall});
  if (view.hold == BalanceHold::off)
    if (const auto other = survey_.hold_in_any_mode({now, wall}); other != BalanceHold::none)
      view.hold = other;
  view.why = hold_text(view.hold);
  for (const auto& recorded : moves()) {
    auto one = survey_.with_result(recorded, recorded.at);
    (is_under_way(one) ? view.under_way : view.recent).push_back(std::move(one));
  }
  std::ranges::reverse(view.recent);
  if (now - advised_at_ < kFreshIntervals * view.policy.interval) view.advice = advice_;
  return view;
}

// ---- planning -----------------------------------------------------------------------------------

void BalanceRounds::on_takeover(Instant now) {
  planned_.reset();
  ordered_at_ = disturbed_at_ = advanced_at_ = now;
}

void BalanceRounds::on_planned(const BalancePlanned& planned) {
  if (planning_ != planned.ticket) return;
  planning_.reset();
  planned_ = planned.plan;
}

void BalanceRounds::tick(bool written_anyway, Turn& turn) {
  const auto now = turn.now.at;
  if (std::ranges::any_of(cell_.wanted().balance, is_under_way))
    return follow_round(written_anyway, turn);
  if (const auto plan = std::exchange(planned_, std::nullopt)) {
    if (disturbed_at_ >= ordered_at_) return;  // it was ordered under an earlier lock
    advise(*plan, turn);
    if (now - ordered_at_ < kPlanValidFor) begin_round(*plan, turn);
  } else if (!planning_ && now - ordered_at_ >= survey_.policy().interval) {
    order_plan(turn);
  }
}

bool BalanceRounds::has_figures_since(Instant since, Instant now) const {
  return std::ranges::all_of(board_.members(), [&](HostId host) {
    const auto* told = capacity_.demands().fresh(host, now);
    return told == nullptr || told->heard > since;
  });
}

void BalanceRounds::order_plan(Turn& turn) {
  const auto now = turn.now.at;
  if (!has_figures_since(disturbed_at_, now)) return;
  ordered_at_ = now;
  if (!allows_advice(hold(turn.now))) {
    disturbed_at_ = now;
    return;
  }
  planning_ = turn.ticket();
  turn.orders.plans.push_back({*planning_, std::make_shared<const BalanceScene>(scene(now))});
}

// The log has what is new in it.
void BalanceRounds::advise(const BalancePlan& plan, Turn& turn) {
  const auto before = advice_ ? std::move(advice_->plan) : BalancePlan{};
  for (const auto& conflict : plan.conflicts)
    if (!std::ranges::contains(before.conflicts, conflict.guests, &RuleConflict::guests))
      turn.note({Severity::warning, "balance", kNoHost, GuestId{}, RecoveryId{}, Step::none,
                 conflict.what});
  if (!survey_.in_force(turn.now.at))
    for (const auto& move : plan.moves)
      if (!std::ranges::contains(before.moves, move.guest, &BalanceMove::guest))
        note_move(Severity::info, move, "should migrate " + way_text(move) + ": " + move.why, turn);
  advice_ = {self_, turn.now.wall, plan};
  advised_at_ = turn.now.at;
  turn.orders.advice.push_back(*advice_);
}

void BalanceRounds::begin_round(const BalancePlan& plan, Turn& turn) {
  const auto now = turn.now.at;
  if (plan.moves.empty() || !survey_.in_force(now) || hold(turn.now) != BalanceHold::none) return;
  const auto hosts = capacity_.candidates(now);
  const std::uint64_t round = turn.random.next() | 1U;
  auto all = cell_.wanted().balance;
  std::size_t added = 0;
  for (const auto& move : plan.moves | std::views::take(kMaxRecordedMoves)) {
    if (!survey_.why_obsolete(move, now).empty() || survey_.has_begun(move) ||
        !survey_.why_misplaced(move, hosts, now).empty())
      continue;
    all.push_back({move, round, turn.now.wall});
    ++added;
    note_move(Severity::notice, move, "is to migrate " + way_text(move) + ": " + move.why, turn);
  }
  if (added == 0) return;
  const auto kept = std::min(all.size(), std::max(added, kRememberedMoves));
  all.erase(all.begin(), all.end() - static_cast<std::ptrdiff_t>(kept));
  cell_.change().balance = std::move(all);
  advanced_at_ = now;
}

// ---- a round under way --------------------------------------------------------------------------

bool BalanceRounds::admits(const PleaseAssign& request, Turn& turn) {
  const auto& all = cell_.wanted().balance;
  const auto found = std::ranges::find_if(all, [&](const RecordedMove& one) {
    return one.move.guest == request.guest && one.move.from == request.from &&
           one.move.to == request.to && is_under_way(survey_.with_result(one, turn.now.wall));
  });
  if (found == all.end()) return true;
  if (hold(turn.now) != BalanceHold::none ||
      !survey_.why_obsolete(found->move, turn.now.at).empty())
    return false;
  auto why = survey_.why_misplaced(found->move, capacity_.candidates(turn.now.at), turn.now.at);
  if (why.empty()) return true;
  auto changed = all;
  changed.at(static_cast<std::size_t>(found - all.begin())) = {
      found->move, found->round, turn.now.wall, MoveResult::withdrawn, std::move(why)};
  record(std::move(changed), turn);
  return false;
}

// Results are written with whatever else is, and by themselves only at the round's end. Sources
// see a hold for themselves, and admits() grants nothing during one, so no write is needed for it.
void BalanceRounds::follow_round(bool written_anyway, Turn& turn) {
  const auto now = turn.now.at;
  if (!written_anyway && (!cell_.settled() || is_urgent(now))) return;
  auto all = cell_.wanted().balance;
  const auto held = hold(turn.now);
  for (const auto& one : all)
    if (is_under_way(one) && survey_.has_begun(one.move)) advanced_at_ = now;
  for (auto& one : all)
    if (is_under_way(one)) one = judged(one, held, turn.now);
  if (all != cell_.wanted().balance && (written_anyway || std::ranges::none_of(all, is_under_way)))
    record(std::move(all), turn);
}

RecordedMove BalanceRounds::judged(const RecordedMove& recorded, BalanceHold held, Now now) const {
  auto one = survey_.with_result(recorded, now.wall);
  const auto& assigned = cell_.wanted().assignments;  // also those that are not read back yet
  if (!is_under_way(one) || survey_.has_begun(one.move) ||
      std::ranges::contains(assigned, one.move.guest, &Assignment::guest))
    return one;
  if (now.at - advanced_at_ >= kRoundIdleTimeout)
    return {one.move, one.round, now.wall, MoveResult::failed, "its host has not begun it in time"};
  auto why = held == BalanceHold::none ? survey_.why_obsolete(one.move, now.at) : hold_text(held);
  if (why.empty()) return one;
  return {one.move, one.round, now.wall, MoveResult::withdrawn, std::move(why)};
}

// `moves`: those of the decision, some of them with a result that they did not have.
void BalanceRounds::record(std::vector<RecordedMove> moves, Turn& turn) {
  for (std::size_t i = 0; i < moves.size(); ++i)
    if (moves[i].result != cell_.wanted().balance.at(i).result) note_result(moves[i], turn);
  rests_.follow(moves, turn.now.at);
  cell_.change().balance = std::move(moves);
  ordered_at_ = disturbed_at_ = turn.now.at;
}

}  // namespace wardom::core
