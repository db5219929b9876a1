#include "libha/core/lock/ballot_writer.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/base/check.hpp"

namespace wardom::core {

void BallotWriter::on_loaded(Level level, Sequence sequence) {
  stored_level_ = level;
  sequence_ = std::max(sequence_, sequence);
}

void BallotWriter::write(const Ballot& ballot, Turn& turn) {
  WARDOM_CHECK(!writing_ && ballot.mbal >= ballot.bal);
  WARDOM_CHECK(ballot.version == LockVersion{} || ballot.version > ballot.decided);
  writing_ = turn.ticket();
  upgrading_ = false;
  writing_level_ = domain_level_;
  turn.orders.ballots.push_back({*writing_, ballot});
}

void BallotWriter::upgrade(const Ballot& ballot, Turn& turn) {
  if (writing_ || stored_level_ >= domain_level_ || sequence_ == Sequence{} ||
      turn.now.at < next_upgrade_)
    return;
  write(ballot, turn);
  upgrading_ = true;
}

bool BallotWriter::on_written(const CellWritten& written, Instant now) {
  if (writing_ != written.ticket) return false;
  writing_.reset();
  if (written.acknowledged) {
    stored_level_ = writing_level_;
    sequence_ = std::max(sequence_, written.sequence);
  }
  if (!std::exchange(upgrading_, false)) return true;
  if (!written.acknowledged) next_upgrade_ = now + retry_after_;
  return false;
}

}  // namespace wardom::core
