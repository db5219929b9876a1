#include "libha/features/status/foresight.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "libha/features/guests/admission.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/core/placement/tolerance.hpp"

namespace wardom::daemon {
namespace {

// A large domain's tolerance takes longer to work out, so it is looked at less often.
constexpr std::size_t kHostsPerSecond = 8;

}  // namespace

void Foresight::look(const core::Member& member, Instant now) {
  const auto& hosts = member.evidence().members();
  if (!member.ready() || hosts.empty()) {
    *this = {};
    return;
  }
  look_at_tolerance(member, now);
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

// One number of deaths at a look, from the wanted one down.
void Foresight::look_at_tolerance(const core::Member& member, Instant now) {
  const auto& policy = member.capacity().settings().policy;
  if (policy.tolerate == 0 || !member.reads_all() || now < next_tolerance_look_) return;
  const auto occupancy = occupancy_of(member, now);
  next_tolerance_look_ = now + std::chrono::seconds{occupancy.hosts.size() / kHostsPerSecond};
  const auto spare_hosts = std::max<std::size_t>(occupancy.hosts.size(), 1) - 1;
  const auto deaths = static_cast<unsigned>(
      std::min<std::size_t>(failed_at_ == 0 ? policy.tolerate : failed_at_ - 1, spare_hosts));
  const bool holds = deaths == 0 || core::shortfall(occupancy, policy, deaths).mib == 0;
  failed_at_ = holds || deaths == 1 ? 0 : deaths;
  if (failed_at_ == 0) tolerated_ = holds ? deaths : 0;
}

}  // namespace wardom::daemon
