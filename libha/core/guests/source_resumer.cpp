#include "libha/core/guests/source_resumer.hpp"

#include <algorithm>
#include <chrono>

#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_orders.hpp"

namespace wardom::core {
namespace {

// The guest stands still meanwhile.
constexpr Duration kSourceResumeInterval = std::chrono::milliseconds{500};

}  // namespace

// The end of a migration that is over does nothing but resume what it has left paused.
void SourceResumer::tick(Turn& turn) {
  std::erase_if(paused_, [&](const auto& one) {
    const auto& offer = one.second.offer;
    const auto* there = find_claim(board_, one.first, offer.other, offer.generation);
    const bool ran_there =
        there != nullptr && there->entry->phase == GuestPhase::refused && there->entry->up;
    return ran_there || table_.find_held(one.first) == nullptr;
  });
  if (!guests_.connected()) return;
  for (auto& [guest, attempt] : paused_) {
    if (attempt.asked || turn.now.at < attempt.next) continue;
    attempt.next = turn.now.at + kSourceResumeInterval;
    const auto& own = *table_.find(guest);
    const auto* there = claim_at_destination(guest, attempt);
    if ((there != nullptr && is_active(there->phase)) ||
        board_.table(attempt.offer.other).in_doubt())
      board_.want_table(attempt.offer.other);  // no beat may announce its refusal
    else if (idle_.is_idle(own))
      attempt.asked = order_act(Act::abort_migration, own, turn).ticket;
  }
}

const GuestEntry* SourceResumer::claim_at_destination(GuestId guest, const Attempt& attempt) const {
  const auto* claim = find_claim(board_, guest, attempt.offer.other, attempt.offer.generation);
  return claim == nullptr || holder_is_dead(board_, *claim) ? nullptr : claim->entry;
}

// A later pause is not the one that the job has left.
void SourceResumer::on_guest(const GuestSeen& seen) {
  if (seen.running == Running::yes || seen.running == Running::no) paused_.erase(seen.guest);
}

void SourceResumer::on_done(const ActDone& done, Instant now) {
  const auto found = paused_.find(done.guest);
  if (found == paused_.end() || found->second.asked != done.ticket) return;
  if (done.ok && !done.paused_by_libvirt)
    paused_.erase(found);
  else
    found->second = {found->second.offer, std::nullopt, now + kSourceResumeInterval};
}

// A call in progress may have been lost with the connection.
void SourceResumer::on_libvirt_disconnected() {
  for (auto& [guest, attempt] : paused_) attempt.asked.reset();
}

Instant SourceResumer::next_deadline() const {
  auto next = Instant::never();
  for (const auto& [guest, attempt] : paused_)
    if (guests_.connected() && !attempt.asked) next = std::min(next, attempt.next);
  return next;
}

void SourceResumer::add_problems(std::vector<Problem>& list) const {
  for (const auto& own : table_.entries()) {
    const auto* seen = guests_.find(own.guest);
    if (seen == nullptr || seen->running != Running::paused || !seen->paused_by_libvirt ||
        !idle_.is_idle(own))
      continue;
    list.push_back({"is paused by a migration or a failed call, and libvirt has not resumed it",
                    own.name,
                    paused_.contains(own.guest)
                        ? "wait: it is resumed once the migration's target has released its disks"
                        : "if it has run on no other host since, `virsh resume " + own.name +
                              "` on this host; else `wardomctl guest stop --force " + own.name +
                              "`, and start it"});
  }
}

}  // namespace wardom::core
