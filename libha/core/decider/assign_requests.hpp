// Hosts' requests for an assignment: to protect a guest, to start it for Pacemaker, or to migrate
// it live. A request that cannot be granted is dropped; the host asks again. One thread, pure.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "libha/core/decider/assignments.hpp"
#include "libha/core/decider/migration_admission.hpp"
#include "libha/core/decider/start_delays.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/core/site/other_domains.hpp"

namespace wardom::core {

inline constexpr std::size_t kMaxAssignRequests = 256;

class AssignRequests {
 public:
  AssignRequests(const Evidence& evidence, const Board& board, OwnCell<Decision>& cell,
                 const Liveness& liveness, const Capacity& capacity, Assignments& assignments,
                 StartDelays& delays, const OtherDomains& others, MigrationPolicy migration)
      : evidence_(evidence),
        board_(board),
        cell_(cell),
        liveness_(liveness),
        capacity_(capacity),
        assignments_(assignments),
        delays_(delays),
        others_(others),
        admission_(board, cell, std::move(migration)) {}

  // true: it is for a migration that has no room in the budgets, and needs no placement round.
  bool waits_for_budget(const PleaseAssign& request, Instant now);
  // false: the queue is full.
  bool enqueue(const PleaseAssign& request);
  void clear() {
    queue_.clear();
    admission_.clear();
  }
  // Empties the queue. Call only in a placement round, when every cell has just been read.
  // `allows`: has the last word on each migration.
  void answer_all(Turn& turn, const std::function<bool(const PleaseAssign&)>& allows = {});

 private:
  bool admissible(const PleaseAssign& request, Instant now) const;
  bool may_migrate(const PleaseAssign& request, const GuestFacts* facts, Instant now) const;
  void answer_migration(const PleaseAssign& request, const GuestFacts* facts, Turn& turn);
  void answer_start_or_protect(const PleaseAssign& request, const GuestFacts* facts, Turn& turn);

  const Evidence& evidence_;
  const Board& board_;
  OwnCell<Decision>& cell_;
  const Liveness& liveness_;
  const Capacity& capacity_;
  Assignments& assignments_;
  StartDelays& delays_;
  const OtherDomains& others_;
  MigrationAdmission admission_;
  std::vector<PleaseAssign> queue_;
};

}  // namespace wardom::core
