#include "agents/wardomctl/volume_locks.hpp"

namespace wardom::ctl {

std::map<DomainId, LockSeen> locks_of(const Geometry& geometry, const disk::Survey& survey) {
  std::map<DomainId, LockSeen> locks;
  for (const auto& [view, ballot] : survey.ballots)
    locks[wire::ballot_owner(geometry, view.cell).domain].add(ballot, view.twin_damaged);
  return locks;
}

}  // namespace wardom::ctl
