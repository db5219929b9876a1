// Writes this host's ballot cell, one write at a time, and keeps the cell in the domain's format
// level. The content is DomainLock's. One thread, pure.
#pragma once

#include <optional>

#include "libha/core/base/timing.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class BallotWriter {
 public:
  explicit BallotWriter(const Timing& timing) : retry_after_(inquiry_interval(timing)) {}

  // A new connection to the keeper: no earlier write will be answered.
  void on_ready() { writing_.reset(); }
  // The cell has been read with this level and sequence.
  void on_loaded(Level level, Sequence sequence);
  void set_domain_level(Level level) { domain_level_ = level; }

  // Only while no write is under way.
  void write(const Ballot& ballot, Turn& turn);
  // Writes the unchanged ballot if the cell is in an older level, which later releases do not read.
  void upgrade(const Ballot& ballot, Turn& turn);
  // true: this answers write(). The answer to upgrade() means nothing to the lock.
  bool on_written(const CellWritten& written, Instant now);

  bool busy() const { return writing_.has_value(); }
  // Of the newest acknowledged write.
  Sequence sequence() const { return sequence_; }

 private:
  Duration retry_after_;
  Level domain_level_{kFirstLevel};
  Level stored_level_{kFirstLevel};
  Level writing_level_{kFirstLevel};
  std::optional<Ticket> writing_;
  bool upgrading_{false};  // `writing_` changes only the level
  Instant next_upgrade_{};
  Sequence sequence_;
};

}  // namespace wardom::core
