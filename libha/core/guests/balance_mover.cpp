#include "libha/core/guests/balance_mover.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/evacuation_rules.hpp"

namespace wardom::core {

void BalanceMover::tick(Turn& turn) {
  survey_.observe(turn.now.at);
  for (auto at = taken_.begin(); at != taken_.end();) {
    const auto [guest, round] = *at;
    const auto* recorded = find_move(guest, round);
    if (queue_.waits_for_balance(guest)) {
      const auto why = recorded == nullptr ? "the decider has ended its round of balancing"
                                           : why_not(recorded->move, turn.now);
      if (!why.empty()) queue_.withdraw_balancing(guest, why, turn);
    }
    at = recorded != nullptr || queue_.contains(guest) ? std::next(at) : taken_.erase(at);
  }
  const auto* leading = table_.board().leading_decision();
  if (leading == nullptr) return;
  for (const auto& recorded : leading->balance)
    if (recorded.result == MoveResult::under_way && recorded.move.from == table_.self() &&
        !taken_.contains(recorded.move.guest) && !is_abandoned(recorded))
      take_up(recorded, turn);
}

// nullptr: it is not under way. Until a new decider has written, the last one's word holds.
const RecordedMove* BalanceMover::find_move(GuestId guest, std::uint64_t round) const {
  const auto& board = table_.board();
  for (const auto& one : board.decision(board.newest_decision().host).record.balance)
    if (one.move.guest == guest && one.round == round && one.result == MoveResult::under_way)
      return &one;
  return nullptr;
}

bool BalanceMover::is_abandoned(const RecordedMove& recorded) const {
  return std::ranges::any_of(table_.content().abandoned_moves, [&](const AbandonedMove& one) {
    return one.guest == recorded.move.guest && one.round == recorded.round;
  });
}

// The own table is newer than what the volume shows of it.
std::string BalanceMover::why_not(const BalanceMove& move, Now now) const {
  if (const auto* own = table_.find_held(move.guest)) {
    if (own->pinned) return "it is pinned";
    if (evacuation_move(table_, *own)) return hold_text(BalanceHold::evacuation);
  }
  if (const auto held = survey_.hold(now); held != BalanceHold::none) return hold_text(held);
  return survey_.why_obsolete(move, now.at);
}

void BalanceMover::take_up(const RecordedMove& recorded, Turn& turn) {
  const auto& move = recorded.move;
  const auto* own = table_.find_held(move.guest);
  if (own == nullptr || own->hand_over) return;  // the decider sees what becomes of it
  auto why = why_not(move, turn.now);
  if (why.empty() && (!idle_.is_supervised(*own) || queue_.contains(move.guest)))
    why = "something else is being done with it";
  if (!why.empty()) return abandon({move.guest, recorded.round, true, std::move(why)});
  taken_[move.guest] = recorded.round;
  turn.note({Severity::info, "balance", table_.self(), move.guest, RecoveryId{}, Step::none,
             own->name + " is queued for " + host_text(move.to) + ": " + move.why});
  queue_.add_balancing(*own, move, turn);
}

void BalanceMover::on_migration_failed(const FailedEvacuation& failed) {
  const auto found = taken_.find(failed.guest);
  if (found == taken_.end() || find_move(failed.guest, found->second) == nullptr) return;
  abandon({failed.guest, found->second, failed.withdrawn, failed.why});
}

// Those of earlier rounds go only now, which saves a write.
void BalanceMover::abandon(AbandonedMove move) {
  auto& list = table_.change().abandoned_moves;
  std::erase_if(list, [&](const AbandonedMove& one) {
    return one.round != move.round || one.guest == move.guest;
  });
  list.push_back(std::move(move));
}

}  // namespace wardom::core
