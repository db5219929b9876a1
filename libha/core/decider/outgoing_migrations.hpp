// The decider's part in a migration to another domain (decision 0094). The assignment stays open,
// so that no host here can claim the guest, until one write ends it in one of two ways:
//
//   ceded      the source has sent and yielded the guest, and the other domain bids for that
//   withdrawn  the guest stays with its source, or starts anew in this domain
//
// The copy at the target runs only after the first. One thread, pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "libha/core/site/other_domains.hpp"

namespace wardom::core {

class OutgoingMigrations {
 public:
  OutgoingMigrations(const Board& board, OwnCell<Decision>& cell, OtherDomains& others)
      : board_(board), cell_(cell), others_(others) {}

  // This host has begun to decide.
  void on_takeover() { progress_.clear(); }
  // While this host decides. Returns when it is due again.
  Instant tick(Turn& turn);

 private:
  struct Progress {
    Instant since;
    bool offered{false};
    std::optional<Instant> sent{};
    Instant ticked{};  // last, since it was sent
  };

  // false: the assignment is over.
  bool advance(const Assignment& assignment, Progress& progress, Turn& turn);
  bool cede(const Assignment& assignment, const GuestEntry& sent, const OtherDomain& seen,
            Turn& turn);

  const Board& board_;
  OwnCell<Decision>& cell_;
  OtherDomains& others_;
  std::map<std::pair<GuestId, Generation>, Progress> progress_;
  Instant next_;
};

}  // namespace wardom::core
