// The cells that are still to be read. They are handed out in rounds, so that cells which are
// wanted again and again keep no other from being read.
#pragma once

#include <cstddef>
#include <set>
#include <vector>

#include "libha/core/model/records.hpp"

namespace wardom::core {

class ReadQueue {
 public:
  // For the next round, even if this one still has the cell: the order holds within a round only.
  void add(const Cell& cell) { next_round_.insert(cell); }
  void remove_all(Region region);
  void clear() { *this = {}; }
  // A round is all that was added before it began: decisions, then ballots, then tables.
  std::vector<Cell> take(std::size_t at_most);

  [[nodiscard]] bool empty() const { return round_.empty() && next_round_.empty(); }
  [[nodiscard]] bool in_round() const { return !round_.empty(); }

 private:
  std::vector<Cell> round_;
  std::set<Cell> next_round_;
};

}  // namespace wardom::core
