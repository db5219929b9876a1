// Whose cells this host reads when no beat has announced a write. In a large domain only the
// decider and the first in line read everybody's. The others read a fixed number at a time, so that
// the volume's load grows in proportion to the domain (docs/internals/decisions/0076). Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "libha/core/detect/evidence.hpp"
#include "libha/core/lock/lock.hpp"
#include "libha/core/member/read_rotation.hpp"
#include "libha/core/model/board.hpp"

namespace wardom::core {

class ReadScope {
 public:
  // So many unheard members are read at a time, beside the lock's owner.
  static constexpr std::size_t kUnheardAtATime = 3;

  ReadScope(const Evidence& evidence, const Board& board) : evidence_(evidence), board_(board) {}

  // watching: this host reads at every disk interval.
  void update(const LockView& lock, bool watching);
  // Everybody's cells are read each time.
  [[nodiscard]] bool whole() const { return whole_ || !board_.is_large(); }
  // So many calls of sweep_slots() or sweep_ballots() cover the domain.
  [[nodiscard]] std::size_t sweep_rounds() const;

  // The next share of all members.
  std::vector<HostId> sweep_slots() { return slot_sweep_.next(evidence_.members()); }
  std::vector<HostId> sweep_ballots() { return ballot_sweep_.next(evidence_.members()); }
  // The lock's owner, if it is one of `hosts`, and the next few others.
  std::vector<HostId> some_slots(std::vector<HostId> hosts) { return some(hosts, slots_); }
  std::vector<HostId> some_ballots(std::vector<HostId> hosts) { return some(hosts, ballots_); }
  std::vector<HostId> some_records(std::vector<HostId> hosts) { return some(hosts, records_); }

 private:
  std::vector<HostId> some(std::vector<HostId>& hosts, ReadRotation& rotation) const;

  const Evidence& evidence_;
  const Board& board_;
  bool whole_{true};
  ReadRotation slot_sweep_{Board::kSmallDomain};
  ReadRotation ballot_sweep_{Board::kSmallDomain};
  ReadRotation slots_{kUnheardAtATime};
  ReadRotation ballots_{kUnheardAtATime};
  ReadRotation records_{kUnheardAtATime};
};

}  // namespace wardom::core
