#include "libha/features/domains/site/locks.hpp"

namespace wardom::site {

void LockSeen::add(const std::optional<Ballot>& ballot, bool twin_damaged) {
  doubtful = doubtful || !ballot || twin_damaged;
  if (!ballot || ballot->decided < highest.decided) return;
  if (ballot->decided > highest.decided) {
    highest = *ballot;
    released = false;
  }
  released = released || ballot->released;
}

}  // namespace wardom::site
