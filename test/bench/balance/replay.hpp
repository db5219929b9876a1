// Plays a domain's load step by step under one rule, and carries out the rule's moves.
//
// A host that is asked for more than it has serves each guest in proportion. A migration holds the
// guest's memory on both hosts, takes a processor on each ahead of the guests, and leaves the guest
// at its source until it ends. A host takes part in one migration at a time.
#pragma once

#include <cstddef>
#include <vector>

#include "test/bench/balance/domain.hpp"
#include "test/bench/balance/rule.hpp"

namespace wardom::replay {

struct MadeMove {
  std::size_t step{0};  // after which it was decided
  const TraceGuest* guest{nullptr};
  std::size_t from{0};
  std::size_t to{0};
  double seconds{0};
  bool undoes{false};  // the guest has left that host within the last day
};

struct Outcome {
  double demand{0};    // MHz times seconds
  double unserved{0};  // of that
  double guest_days{0};
  std::size_t refused{0};  // moves that were asked for and impossible
  std::vector<MadeMove> moves{};
};

// Adds to `outcome`. `free_moves`: migrations take no time.
void replay(const Domain& domain, Rule& rule, bool free_moves, Outcome& outcome);

}  // namespace wardom::replay
