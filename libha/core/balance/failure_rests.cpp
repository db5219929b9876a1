#include "libha/core/balance/failure_rests.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>

namespace wardom::core {
namespace {

constexpr Duration kLongestFailureRest = std::chrono::hours{48};

}  // namespace

FailureRests::FailureRests(const BalancePolicy& policy)
    : usual_(std::max(policy.rest, policy.interval)) {}

void FailureRests::follow(const std::vector<RecordedMove>& moves, Instant now) {
  std::set<GuestId> seen;  // only a guest's newest result counts
  for (const auto& one : std::views::reverse(moves)) {
    if (one.result != MoveResult::done && one.result != MoveResult::failed) continue;
    if (!seen.insert(one.move.guest).second) continue;
    if (one.result == MoveResult::done) {
      rests_.erase(one.move.guest);
    } else if (auto& rest = rests_[one.move.guest]; rest.round != one.round) {
      const auto length = std::min(2 * std::max(rest.length, usual_), kLongestFailureRest);
      rest = {one.round, length, now + length};
    }
  }
  std::erase_if(rests_, [&](const auto& one) {
    return !seen.contains(one.first) && now >= one.second.until + kLongestFailureRest;
  });
}

bool FailureRests::rests(GuestId guest, Instant now) const {
  const auto found = rests_.find(guest);
  return found != rests_.end() && now < found->second.until;
}

}  // namespace wardom::core
