// The format level of the domain's decisions: raises it once every host supports a newer one, and
// brings a former decider's last decision up to it. One thread, pure.
#pragma once

#include <optional>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class FormatUpgrade {
 public:
  // supported: by this daemon.
  FormatUpgrade(const Evidence& evidence, Board& board, OwnCell<Decision>& cell, Levels supported)
      : evidence_(evidence), board_(board), cell_(cell), supported_(supported) {}

  // A new connection to the keeper: no earlier write will be answered.
  void on_ready() { rewriting_.reset(); }
  // true: this answers the write of rewrite_old_decision().
  bool on_written(const CellWritten& written, Instant now);

  // The level in which this host begins to decide.
  Level initial_level() const;
  bool can_rise() const { return cell_.wanted().level < supported_.newest; }
  // While this host decides. knows_all: see Decider::knows_all(). most: what other domains allow.
  void raise(bool knows_all, Turn& turn, std::optional<Level> most = {});
  Level newest() const { return supported_.newest; }
  // While it does not. lock: the domain lock's current version.
  void rewrite_old_decision(DomainId domain, LockVersion lock, Turn& turn);

 private:
  const Evidence& evidence_;
  Board& board_;
  OwnCell<Decision>& cell_;
  Levels supported_;
  std::optional<Ticket> rewriting_;
  Instant next_rewrite_{};
};

}  // namespace wardom::core
