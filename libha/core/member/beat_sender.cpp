#include "libha/core/member/beat_sender.hpp"

namespace wardom::core {
namespace {

// The beat announces a record to read, or a changed state or view of its sender.
bool has_urgent_change(const Beat& last, const Beat& beat) {
  return last.decision_sequence != beat.decision_sequence ||
         last.ballot_sequence != beat.ballot_sequence ||
         last.table_sequence != beat.table_sequence || last.given_up != beat.given_up ||
         last.leaving != beat.leaving || last.restarting != beat.restarting ||
         last.released != beat.released || last.ring != beat.ring || last.cleared != beat.cleared ||
         (last.lying_bmc == LyingBmc{} && beat.lying_bmc != LyingBmc{}) ||
         (beat.bmcs.sessions & ~last.bmcs.sessions).any() || last.sees_mgmt != beat.sees_mgmt ||
         last.sees_storage != beat.sees_storage;
}

}  // namespace

BeatSender::Due BeatSender::take_due(const Beat& beat, std::optional<LockVersion> votes_under,
                                     Instant now) {
  const bool periodic = now >= next_beat_;
  if (periodic) next_beat_ = now + timing_.beat_interval;
  Due due;
  due.beat = periodic || (last_beat_ && has_urgent_change(*last_beat_, beat));
  due.slot = periodic || published_votes_ != votes_under;
  published_votes_ = votes_under;
  return due;
}

void BeatSender::send(const Beat& beat, Turn& turn) {
  last_beat_ = beat;
  ++beats_sent_;
  turn.orders.beats.push_back(beat);
}

}  // namespace wardom::core
