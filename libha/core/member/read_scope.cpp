#include "libha/core/member/read_scope.hpp"

#include "libha/core/lock/ballot_schedule.hpp"

namespace wardom::core {

void ReadScope::update(const LockView& lock, bool watching) {
  const bool first_in_line = lock.ahead && lock.place < kWatchingPlaces;
  whole_ = lock.mine || (watching && first_in_line);
}

std::size_t ReadScope::sweep_rounds() const {
  return (evidence_.members().size() + Board::kSmallDomain - 1) / Board::kSmallDomain;
}

std::vector<HostId> ReadScope::some(std::vector<HostId>& hosts, ReadRotation& rotation) const {
  const HostId owner = board_.lock().value.owner.host;
  const bool with_owner = std::erase(hosts, owner) > 0;
  auto chosen = rotation.next(hosts);
  if (with_owner) chosen.push_back(owner);
  return chosen;
}

}  // namespace wardom::core
