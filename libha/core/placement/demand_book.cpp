#include "libha/core/placement/demand_book.hpp"

#include <chrono>
#include <cstddef>

#include "libha/core/model/records.hpp"

namespace wardom::core {
namespace {

constexpr Duration kDemandKeptFor = std::chrono::hours{24};
constexpr Duration kDemandPruneInterval = std::chrono::hours{1};
constexpr std::size_t kMostDemandsKept = kMaxDomainHosts * kMaxGuestsPerHost;

}  // namespace

void DemandBook::on_demand(const HostDemand& told, Instant now) {
  hosts_[told.host] = {now, now + kFreshIntervals * told.interval, told.mode, told.other_cpu,
                       told.memory_pressure};
  for (const auto& one : told.guests)
    if (guests_.size() < kMostDemandsKept || guests_.contains(one.guest))
      guests_[one.guest] = {told.host, now, one.demand, one.here_for};
  if (now < prune_at_) return;
  prune_at_ = now + kDemandPruneInterval;
  std::erase_if(guests_, [&](const auto& one) { return now - one.second.heard > kDemandKeptFor; });
}

const DemandBook::HostFigures* DemandBook::fresh(HostId host, Instant now) const {
  const auto* figures = last_known(host);
  return figures != nullptr && now < figures->stale_at ? figures : nullptr;
}

const DemandBook::HostFigures* DemandBook::last_known(HostId host) const {
  const auto found = hosts_.find(host);
  return found == hosts_.end() ? nullptr : &found->second;
}

std::optional<GuestDemand> DemandBook::fresh(GuestId guest, HostId host, Instant now) const {
  const auto* figures = fresh(host, now);
  const auto found = guests_.find(guest);
  if (figures == nullptr || found == guests_.end()) return std::nullopt;
  const GuestFigures& kept = found->second;
  if (kept.host != host || kept.heard != figures->heard) return std::nullopt;
  return GuestDemand{guest, kept.demand, kept.here_for + (now - kept.heard)};
}

std::optional<Demand> DemandBook::last_known(GuestId guest) const {
  const auto found = guests_.find(guest);
  if (found == guests_.end()) return std::nullopt;
  return found->second.demand;
}

}  // namespace wardom::core
