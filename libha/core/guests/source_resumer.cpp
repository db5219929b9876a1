#include "libha/core/guests/source_resumer.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "libha/core/base/host_text.hpp"
#include "libha/core/guests/board_queries.hpp"
#include "libha/core/guests/guest_orders.hpp"

namespace wardom::core {
namespace {

// The guest stands still meanwhile.
constexpr Duration kSourceResumeInterval = std::chrono::milliseconds{500};

}  // namespace

void SourceResumer::tick(Turn& turn) {
  for (auto at = paused_.begin(); at != paused_.end();)
    at = advance(at->first, at->second, turn) ? std::next(at) : paused_.erase(at);
}

SourceResumer::Copy SourceResumer::copy_at_target(GuestId guest, const HandOver& offer) const {
  if (foreign_.contains(offer.other)) {
    const auto there = foreign_.find(guest, offer);
    if (there.copy != nullptr && there.copy->ran) return Copy::ran;
    const bool open =
        there.copy != nullptr && there.copy->is_open() && !there.dead && !there.all_silent;
    return open || !there.read ? Copy::may_exist : Copy::gone;
  }
  const auto* there = find_claim(board_, guest, offer.other, offer.generation);
  if (there != nullptr && there->entry->up) return Copy::ran;
  const bool active =
      there != nullptr && is_active(there->entry->phase) && !holder_is_dead(board_, *there);
  return active || board_.table(offer.other).in_doubt() ? Copy::may_exist : Copy::gone;
}

bool SourceResumer::advance(GuestId guest, Attempt& attempt, Turn& turn) {
  const auto* own = table_.find_held(guest);
  foreign_.follow(guest, attempt.offer, ForeignTargets::Stage::withdrawn, turn.now.at);
  const auto copy = copy_at_target(guest, attempt.offer);
  if (own == nullptr || copy == Copy::ran) return false;
  if (!guests_.connected() || attempt.asked || turn.now.at < attempt.next) return true;
  attempt.next = turn.now.at + kSourceResumeInterval;
  if (copy == Copy::may_exist)
    board_.want_table(attempt.offer.other);  // no beat may announce its refusal
  else if (!own->hand_over)  // also while it is being stopped: paused, it cannot shut down
    attempt.asked = order_act(Act::resume_source, *own, turn).ticket;
  return true;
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
    const auto found = paused_.find(own.guest);
    list.push_back({"guest-left-paused"_problem,
                    about_guest(own.name),
                    {found == paused_.end() ? Argument{"unknown", Flag{true}}
                                            : Argument{"target", found->second.offer.other}}});
  }
}

}  // namespace wardom::core
