// When this host ballots: its turn among the candidates for a free lock, and the pauses after
// failures. The lock's safety does not depend on any of this. One thread, pure.
#pragma once

#include <optional>

#include "libha/core/base/timing.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

// Between the turns of two neighbouring candidates for a free lock.
inline constexpr Duration kRankPause = std::chrono::milliseconds{500};
// In a large domain so many places of the line read everybody's slots and ballots.
inline constexpr std::size_t kWatchingPlaces = 2;
// A failed ballot is retried at once, then after a random time up to this, doubled per failure.
inline constexpr Duration kBallotBackOff = std::chrono::seconds{1};
// A failed directory change is retried after this, doubled per failure up to the limit.
inline constexpr Duration kDirectoryPause = std::chrono::seconds{10};
inline constexpr Duration kDirectoryPauseMost = std::chrono::minutes{10};

class BallotSchedule {
 public:
  explicit BallotSchedule(const Timing& timing)
      : longest_back_off_(timing.feed_window / 2), write_pause_(inquiry_interval(timing)) {}

  // This version of the lock is free. true: that is new, and the candidates' turns count from now.
  bool on_free(LockVersion version, Instant now);
  void forget_free() { free_since_.reset(); }
  // The turns count from now again.
  void restart(Instant now) { not_before_ = free_since_.emplace(now); }
  // This host's rank among the candidates; nullopt: it is none.
  void set_rank(std::optional<std::size_t> rank) { rank_ = rank; }
  // duel: another host ballots under a higher number.
  void on_ballot_failed(bool duel, Turn& turn);
  // Holds back the next ballot, and the retry of a failed write, for a moment.
  void delay_writes(Instant now) { not_before_ = now + write_pause_; }
  void on_directory_change_failed(Instant now);
  void on_decided() { directory_pause_ = kDirectoryPause; }

  // When this host may ballot for the free lock; nullopt: not at all.
  std::optional<Instant> own_turn() const;
  Instant not_before() const { return not_before_; }
  bool may_change_directory(Instant now) const { return now >= next_directory_; }

 private:
  Duration longest_back_off_;
  Duration write_pause_;
  std::optional<Instant> free_since_;
  LockVersion free_version_;
  std::optional<std::size_t> rank_;
  int failures_{0};  // of ballots for the version after `free_version_`
  Instant not_before_{};
  Instant next_directory_{};
  Duration directory_pause_{kDirectoryPause};
};

}  // namespace wardom::core
