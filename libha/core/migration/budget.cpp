#include "libha/core/migration/budget.hpp"

#include <algorithm>

namespace wardom::core {
namespace {

bool may_use(const MigrationJob& job, std::optional<Link> link) {
  return !job.link || !link || job.link == link;
}

}  // namespace

MigrationLoad::MigrationLoad(const Board& board, const Decision* decision) {
  for (const HostId host : board.members())
    for (const auto& entry : board.table(host).record.guests)
      if (entry.hand_over && entry.phase == GuestPhase::holding &&
          board.verdict_on(host, entry.holder) == nullptr)
        add({entry.guest, host, entry.hand_over->other});
  if (decision == nullptr) return;
  for (const auto& bid : decision->bids)
    if (bid.is_live()) add({bid.guest, bid.from, bid.to});
  for (const auto& one : decision->assignments)
    if (one.cause == Cause::migrate) add({one.guest, one.from, one.target, one.link});
}

void MigrationLoad::add(const MigrationJob& job) {
  std::erase_if(jobs_, [&](const MigrationJob& one) { return one.guest == job.guest; });
  jobs_.push_back(job);
}

std::optional<Budget> MigrationLoad::exhausted(const MigrationJob& job,
                                               const MigrationPolicy& policy) const {
  unsigned outgoing = 0;
  unsigned incoming = 0;
  unsigned on_link = 0;
  for (const auto& other : jobs_) {
    if (other.guest == job.guest) continue;
    if (other.from == job.from) ++outgoing;
    if (other.to == job.to) ++incoming;
    if (may_use(other, job.link)) ++on_link;
  }
  if (outgoing >= policy.max) return Budget::source;
  if (incoming >= policy.max_incoming) return Budget::target;
  if (on_link >= policy.max_per_link) return Budget::link;
  return std::nullopt;
}

bool MigrationLoad::any_other_than(GuestId guest) const {
  return std::ranges::any_of(jobs_, [&](const MigrationJob& one) { return one.guest != guest; });
}

std::uint64_t MigrationLoad::share(const MigrationJob& job, HostId host, std::uint64_t link_mib,
                                   const MigrationPolicy& policy) const {
  if (link_mib == 0) return 0;
  const auto others = std::ranges::count_if(jobs_, [&](const MigrationJob& other) {
    return other.guest != job.guest && (other.from == host || other.to == host) &&
           may_use(other, job.link);
  });
  const std::uint64_t usable = link_mib * (100 - policy.reserve_percent) / 100;
  return std::max<std::uint64_t>(usable / (static_cast<std::uint64_t>(others) + 1), 1);
}

std::uint64_t lower_rate(std::uint64_t a, std::uint64_t b) {
  return a == 0 || b == 0 ? std::max(a, b) : std::min(a, b);
}

}  // namespace wardom::core
