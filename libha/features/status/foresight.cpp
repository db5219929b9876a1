#include "libha/features/status/foresight.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <set>
#include <utility>

#include "libha/api/status.hpp"
#include "libha/features/guests/admission.hpp"
#include "libha/core/placement/capacity.hpp"
#include "libha/core/placement/tolerance.hpp"

namespace wardom::daemon {
namespace {

// A large domain's tolerance takes longer to work out, so it is looked at less often.
constexpr std::size_t kHostsPerSecond = 8;
// A plan for more would hold the loop up just when it has most to do.
constexpr std::size_t kMostPlannedDeaths = 2;

}  // namespace

void Foresight::look(const core::Member& member, Instant now) {
  const auto& hosts = member.evidence().members();
  if (!member.ready() || hosts.empty()) {
    *this = {};
    return;
  }
  look_at_tolerance(member, now);
  count_spare_hosts(member, now);
  plan_restarts(member, now);
  const auto next = std::upper_bound(hosts.begin(), hosts.end(), last_);
  last_ = next == hosts.end() ? hosts.front() : *next;
  std::vector<std::string> names;
  first_unplaced_.erase(last_);
  for (const auto& one : member.foresee({last_}, now)) {
    if (one.place.target != kNoHost) continue;
    names.push_back(one.seeker.name);
    first_unplaced_.try_emplace(last_, one);
  }
  if (names.empty())
    unplaced_.erase(last_);
  else
    unplaced_[last_] = std::move(names);
}

std::optional<unsigned> Foresight::spare_hosts() const { return unplaced_.empty() ? spare_ : 0; }

const core::Foreseen* Foresight::first_unplaced(HostId host) const {
  const auto found = first_unplaced_.find(host);
  return found == first_unplaced_.end() ? nullptr : &found->second;
}

const core::Foreseen* Foresight::restart_of(GuestId guest) const {
  const auto found = restarts_.find(guest);
  return found == restarts_.end() ? nullptr : &found->second;
}

// The planner takes only guests whose host is not proved dead, so the last plan is kept.
void Foresight::plan_restarts(const core::Member& member, Instant now) {
  auto before = std::exchange(restarts_, {});
  std::set<HostId> silent;
  for (const auto& guest : member.down_guests(now)) {
    if (guest.kind == core::DownGuest::Kind::silent) silent.insert(guest.host);
    if (auto kept = before.extract(guest.guest)) restarts_.insert(std::move(kept));
  }
  if (silent.empty() || silent.size() > kMostPlannedDeaths) return;
  for (const auto& one : member.foresee({silent.begin(), silent.end()}, now))
    restarts_.insert_or_assign(one.seeker.guest, one);
}

// One number of deaths at a look, from one up. A recovery has the loop first.
void Foresight::count_spare_hosts(const core::Member& member, Instant now) {
  const auto fit = member.capacity().fit_hosts(now).size();
  if (std::exchange(fit_hosts_, fit) != fit || !restarts_.empty()) {
    spare_.reset();
    spare_so_far_ = 0;
    next_count_ = now;
  }
  if (!member.reads_all() || now < next_count_ || !restarts_.empty()) return;
  const auto occupancy = occupancy_of(member, now);
  const auto hosts = occupancy.hosts.size();
  const auto& policy = member.capacity().settings().policy;
  const bool has_one_more =
      spare_so_far_ + 1 < hosts && core::shortfall(occupancy, policy, spare_so_far_ + 1).mib == 0;
  if (has_one_more && ++spare_so_far_ < api::kMostSpareHosts && spare_so_far_ + 1 < hosts) return;
  spare_ = std::exchange(spare_so_far_, 0);
  next_count_ = now + std::chrono::seconds{hosts};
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
