#include "libha/core/decider/migration_admission.hpp"

#include <chrono>
#include <cstddef>

namespace wardom::core {
namespace {

// A source repeats its request every second.
constexpr Duration kMigrationRequestLasts = std::chrono::milliseconds{2500};
constexpr std::size_t kMaxWaitingMigrationRequests = 2048;

MigrationJob requested_job(const PleaseAssign& request) {
  return {request.guest, request.from, request.to, request.link};
}

}  // namespace

void MigrationAdmission::remember(const PleaseAssign& request, Instant now) {
  std::erase_if(waiting_, [&](const auto& one) {
    return now - one.second.repeated >= kMigrationRequestLasts;
  });
  if (waiting_.size() >= kMaxWaitingMigrationRequests && !waiting_.contains(request.guest)) return;
  auto& waiting =
      waiting_.try_emplace(request.guest, Waiting{{}, 0, ++arrivals_, now, now}).first->second;
  waiting.job = requested_job(request);
  waiting.priority = request.priority;
  waiting.repeated = now;
}

bool MigrationAdmission::admits(const PleaseAssign& request, Instant now) const {
  MigrationRank own{request.priority, Duration::zero(), arrivals_ + 1};
  std::map<MigrationRank, MigrationJob> others;
  for (const auto& [guest, waiting] : waiting_) {
    if (now - waiting.repeated >= kMigrationRequestLasts) continue;
    const MigrationRank rank{waiting.priority, now - waiting.since, waiting.arrival};
    if (guest == request.guest)
      own = rank;
    else
      others.emplace(rank, waiting.job);
  }
  MigrationLoad load(board_, &cell_.wanted());
  bool reserved = false;
  for (const auto& [rank, job] : others) {
    if (own < rank) break;
    const bool fits = !load.exhausted(job, policy_);
    if (fits || (rank.overdue() && !std::exchange(reserved, true))) load.add(job);
  }
  return !load.exhausted(requested_job(request), policy_);
}

}  // namespace wardom::core
