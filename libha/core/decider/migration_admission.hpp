// Holds the domain's migration budgets: says which requests for a `migrate` assignment have to
// wait. It remembers who waits, so that a free place goes to the first in rank and not to whoever
// asks first. Only the order is lost with the decider: the jobs are counted from the volume.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "libha/core/migration/budget.hpp"
#include "libha/core/model/board.hpp"
#include "libha/core/model/turn.hpp"

namespace wardom::core {

class MigrationAdmission {
 public:
  // cell: this host's decision cell.
  MigrationAdmission(const Board& board, const OwnCell<Decision>& cell, MigrationPolicy policy)
      : board_(board), cell_(cell), policy_(std::move(policy)) {}

  // The request keeps its place for as long as its source repeats it.
  void remember(const PleaseAssign& request, Instant now);
  void forget(GuestId guest) { waiting_.erase(guest); }
  void clear() { waiting_.clear(); }
  // The budgets have room for it beside the jobs in progress and the requests that go before it.
  bool admits(const PleaseAssign& request, Instant now) const;

 private:
  struct Waiting {
    MigrationJob job;
    std::int32_t priority{0};
    std::uint64_t arrival{0};
    Instant since;
    Instant repeated;
  };

  const Board& board_;
  const OwnCell<Decision>& cell_;
  const MigrationPolicy policy_;
  std::map<GuestId, Waiting> waiting_;
  std::uint64_t arrivals_{0};
};

}  // namespace wardom::core
