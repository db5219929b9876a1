#include "libha/api/foresight.hpp"

#include <algorithm>

namespace wardom::daemon {

void Foresight::look(const core::Member& member, Instant now) {
  const auto& hosts = member.evidence().members();
  if (!member.ready() || hosts.empty()) return unplaced_.clear();
  const auto next = std::upper_bound(hosts.begin(), hosts.end(), last_);
  last_ = next == hosts.end() ? hosts.front() : *next;
  std::vector<std::string> names;
  for (const auto& one : member.foresee({last_}, now))
    if (one.place.target == kNoHost) names.push_back(one.seeker.name);
  if (names.empty())
    unplaced_.erase(last_);
  else
    unplaced_[last_] = std::move(names);
}

}  // namespace wardom::daemon
