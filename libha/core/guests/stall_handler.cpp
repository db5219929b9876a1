#include "libha/core/guests/stall_handler.hpp"

#include <algorithm>
#include <utility>

#include "libha/core/guests/board_queries.hpp"
#include "libha/core/model/needs.hpp"

namespace wardom::core {
namespace {

constexpr Duration kStallCheckInterval = std::chrono::seconds{1};
// A longer gap between two checks means that this host lacked the volume, and read no table.
constexpr Duration kStallCheckGap = std::chrono::seconds{5};
// By a host that has the volume again.
constexpr Duration kOfferWithdrawnWithin = std::chrono::seconds{5};
constexpr Duration kAssignedWithin = std::chrono::seconds{10};

std::string describe_stall(const DiskWait& wait) {
  return "has had no answer from " + wait.store + " for " +
         wardom::to_text(std::chrono::floor<std::chrono::seconds>(wait.waited));
}

}  // namespace

void StallHandler::tick(Turn& turn) {
  const auto now = turn.now.at;
  std::erase_if(stalls_, [&](const auto& one) { return guests_.store_wait(one.first) == nullptr; });
  if (now - checked_ < kStallCheckInterval) return;
  const bool after_gap = checked_ != Instant{} && now - checked_ > kStallCheckGap;
  checked_ = now;
  checks_in_doubt_ = table_.board().unknown_cell().empty() ? 0 : checks_in_doubt_ + 1;
  for (auto& [guest, reservation] : reservations_)
    if (const auto* own = table_.find_held(guest); own != nullptr && own->parting)
      reservation.until = now + kAssignedWithin;
  std::erase_if(reservations_, [&](const auto& one) { return now >= one.second.until; });

  std::vector<const GuestEntry*> waiting;
  for (const auto& own : table_.entries())
    if (guests_.store_wait(own.guest) != nullptr && table_.holds(own) && !own.parting)
      waiting.push_back(&own);
  std::ranges::stable_sort(waiting, std::greater{}, [](const auto* own) { return own->priority; });
  for (const auto* own : waiting) {
    const auto& wait = *guests_.store_wait(own->guest);
    auto& stall = stalls_[own->guest];
    follow_hosts(*own, stall, now);
    if (after_gap)
      for (auto& [host, from] : stall.usable_from) from = std::max(from, now + kAfterCommonStall);
    if (wait.waited < policy_.stall_after) continue;
    if (!std::exchange(stall.reported, true))
      turn.note({Severity::error, "target", table_.self(), own->guest, RecoveryId{}, Step::none,
                 own->name + " " + describe_stall(wait)});
    stall.problem = respond(*own, wait, stall, turn);
  }
}

bool StallHandler::decides_about(GuestId guest) const {
  const auto* wait = guests_.store_wait(guest);
  const auto* own = table_.find(guest);
  return wait != nullptr && own != nullptr &&
         (wait->waited < policy_.stall_after ||
          need::misses_storage(own->needs, table_.content().missing));
}

void StallHandler::follow_hosts(const GuestEntry& own, Stall& stall, Instant now) const {
  const auto& board = table_.board();
  const auto soonest = now + policy_.stall_after - store_missing_after(policy_);
  // Offers that lapse more often than every L_late would keep the stopped guest from its yield.
  const auto steady = now + std::max(kOfferWithdrawnWithin, late_wait(table_.me().late_writes));
  // Every write of a cell is in doubt for a moment, so one such check says nothing.
  const bool unobserved =
      late_writes_.unobserved_within(2 * kStallCheckInterval, now) || checks_in_doubt_ > 1;
  for (const HostId host : board.members()) {
    const auto offer = late_writes_.store_offer(host, own.guest, now);
    auto& from = stall.usable_from.try_emplace(host, soonest).first->second;
    if (need::misses_storage(own.needs, board.table(host).record.missing))
      from = std::max(soonest, now + kAfterCommonStall);
    else if (offer == StoreOffer::none)
      from = std::max(soonest, from);
    if (offer == StoreOffer::stale || unobserved) from = std::max(steady, from);
  }
}

ProblemId StallHandler::respond(const GuestEntry& own, const DiskWait& wait, const Stall& stall,
                                Turn& turn) {
  const auto now = turn.now.at;
  const auto* seen = guests_.find(own.guest);
  const bool waits =
      seen != nullptr && (seen->running == Running::yes || seen->running == Running::io_error);
  if (!idle_.is_supervised(own) || !guests_.responsive() || !waits ||
      disarmed_or_undecided(table_.board()) || own.failures >= policy_.restarts)
    return "guest-disks-stalled"_problem;
  if (wait.writes == DiskWait::Writes::queued) return "guest-disks-stalled/queued"_problem;
  if (response_to(Failure::io_error, own, policy_) != FailureResponse::elsewhere)
    return "guest-disks-stalled/policy"_problem;
  auto request = capacity_.seeker(own, own);
  for (const auto& [host, from] : stall.usable_from)
    if (now < from) request.tried.push_back(host);
  if (request.tried.size() == stall.usable_from.size())
    return "guest-disks-stalled/everywhere"_problem;
  if (checks_in_doubt_ > 0) return stall.problem;
  if (!has_room(request, now)) return "guest-disks-stalled/no-room"_problem;

  reservations_.insert_or_assign(own.guest, Reservation{std::move(request), now + kAssignedWithin});
  const RecoveryId recovery{turn.random.bits()};
  StopPlan plan{"waited for its disks", recovery};
  plan.failed = plan.writes_late = plan.for_stall = true;
  auto& changed = stopper_.begin(own.guest, std::move(plan));
  changed.anew = Anew::elsewhere;
  ++changed.failures;
  turn.note({Severity::warning, "target", table_.self(), own.guest, recovery, Step::failed,
             own.name + " " + describe_stall(wait) + ": it starts anew on a host that reaches it",
             WallTime{}, Event::guest_failed});
  return "guest-disks-stalled"_problem;
}

bool StallHandler::has_room(const Seeker& request, Instant now) const {
  std::vector<Seeker> all{request};
  for (const auto& [guest, reservation] : reservations_)
    if (guest != request.guest) all.push_back(reservation.request);
  return capacity_.with_room(all, now).size() == all.size();
}

void StallHandler::add_problems(std::vector<Problem>& list) const {
  for (const auto& own : table_.entries()) {
    const auto* wait = guests_.store_wait(own.guest);
    if (wait == nullptr || wait->waited < policy_.stall_after || !runs(guests_.find(own.guest)))
      continue;
    const auto stall = stalls_.find(own.guest);
    list.push_back(
        {stall == stalls_.end() ? "guest-disks-stalled"_problem : stall->second.problem,
         about_guest(own.name),
         {{"store", wait->store},
          {"waited", Duration{std::chrono::floor<std::chrono::seconds>(wait->waited)}}}});
  }
}

}  // namespace wardom::core
