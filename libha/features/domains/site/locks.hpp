// Who owns a domain's lock, as its ballot cells say.
#pragma once

#include <optional>

#include "libha/core/model/records.hpp"

namespace wardom::site {

// The highest version that any ballot cell of the domain names.
struct LockSeen {
  // Takes in a cell that is not empty. nullopt: it cannot be read.
  void add(const std::optional<Ballot>& ballot, bool twin_damaged);

  Ballot highest;
  bool released{false};  // by any cell that names this version
  bool doubtful{false};  // a cell of the domain cannot be read: there may be a higher version
};

}  // namespace wardom::site
