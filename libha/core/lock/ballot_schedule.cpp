#include "libha/core/lock/ballot_schedule.hpp"

#include <algorithm>

namespace wardom::core {

bool BallotSchedule::on_free(LockVersion version, Instant now) {
  if (free_since_ && free_version_ == version) return false;
  restart(now);
  free_version_ = version;
  failures_ = 0;
  return true;
}

// The first retry comes at once, except after a duel, which both would lose again. Then the ranks
// count once more, plus a random pause that grows with each failure.
void BallotSchedule::on_ballot_failed(bool duel, Turn& turn) {
  ++failures_;
  Duration pause{0};
  if (duel || failures_ > 1) {
    const auto most = std::min(kBallotBackOff * (std::int64_t{1} << std::min(failures_ - 1, 10)),
                               longest_back_off_);
    pause = Duration{
        static_cast<std::int64_t>(turn.random.next() % static_cast<std::uint64_t>(most.count()))};
    if (duel) pause += static_cast<std::int64_t>(rank_.value_or(0)) * kRankPause;
  }
  not_before_ = turn.now.at + pause;
}

void BallotSchedule::on_directory_change_failed(Instant now) {
  next_directory_ = now + directory_pause_;
  directory_pause_ = std::min(2 * directory_pause_, kDirectoryPauseMost);
}

std::optional<Instant> BallotSchedule::own_turn() const {
  if (!free_since_ || !rank_) return std::nullopt;
  return std::max(not_before_, *free_since_ + static_cast<std::int64_t>(*rank_) * kRankPause);
}

}  // namespace wardom::core
