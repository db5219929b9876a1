#include "libha/core/guests/reclaimer.hpp"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "libha/core/guests/board_queries.hpp"

namespace wardom::core {
namespace {

constexpr std::size_t kReclaimBatch = 16;
constexpr Duration kReclaimPause = std::chrono::seconds{15};

}  // namespace

void Reclaimer::tick(bool machine_stops, Turn& turn) {
  machine_stops_ = machine_stops;
  next_yield_ = Instant::never();
  if (std::erase_if(left_alone_, [&](const auto& one) { return turn.now.at >= one.second; }) > 0)
    scanned_ = {};
  if (machine_stops) {
    found_any_ = false;
    return;
  }
  yield_earlier_boots(turn);
  const auto revisions = input_revisions(board_, table_, guests_);
  if (turn.now.at < next_scan_ || (revisions == scanned_ && !found_any_) || !guests_.connected())
    return;
  // Not where another domain guards this one: somebody may have protected the guest there while all
  // hosts here were away.
  const auto* leading = board_.leading_decision();
  if (leading == nullptr || leading->guardian != DomainId{}) {
    found_any_ = false;
    return;
  }
  if (std::ranges::any_of(table_.entries(), [&](const GuestEntry& own) {
        return !recorder_.knows_copy(own.guest) && is_unowned(own);
      })) {
    found_any_ = false;
    scanned_ = {};
    return;
  }
  scanned_ = revisions;
  std::size_t requested = 0;
  for (const auto& own : table_.entries()) {
    if (requested == kReclaimBatch) break;
    if (!is_unowned(own)) continue;
    ++requested;
    request(own, turn);
  }
  found_any_ = requested > 0;
  if (found_any_) next_scan_ = turn.now.at + kReclaimPause;
}

bool Reclaimer::reclaim_now(GuestId guest, Turn& turn) {
  const auto* own = table_.find(guest);
  if (machine_stops_ || own == nullptr || table_.owns(*own) || left_alone_.contains(guest) ||
      !was_last_here(*own))
    return false;
  const auto* leading = board_.leading_decision();
  if (leading != nullptr && leading->guardian != DomainId{}) return false;
  if (leading == nullptr || !recorder_.knows_copy(guest)) return true;
  if (is_unowned(*own)) request(*own, turn);
  return requests_.contains(guest);
}

void Reclaimer::request(const GuestEntry& own, Turn& turn) {
  GuestEntry entry = own;
  copy_policy(entry, board_.wishes_of(own));
  entry.reason.clear();
  requests_.add_protect(Ticket{}, entry, turn);
}

// The keeper has begun this incarnation only when nothing of the earlier one was left. The guest
// may have been started just before that one's end, unrecorded, so its writes are waited out.
// One that was being stopped may have run to the end, and waits for a verdict.
void Reclaimer::yield_earlier_boots(Turn& turn) {
  const auto* leading = board_.leading_decision();
  if (!guests_.connected() || leading == nullptr || leading->guardian != DomainId{}) return;
  std::vector<GuestId> due;
  for (const auto& own : table_.entries()) {
    if (own.holder.number >= table_.me().incarnation.number || own.phase != GuestPhase::holding ||
        own.hand_over || own.parting || !is_off_here(own) ||
        board_.verdict_on(table_.self(), own.holder) != nullptr)
      continue;
    const auto quiet = guests_.last_activity(own.guest) + late_wait(table_.me().late_writes);
    if (turn.now.at >= quiet)
      due.push_back(own.guest);
    else
      next_yield_ = std::min(next_yield_, quiet);
  }
  for (const auto& guest : due) {
    auto& own = *table_.change(guest);
    mark_yielded(own, "was off when this host's earlier boot ended", turn.now.wall);
    turn.note({Severity::notice, "target", table_.self(), guest, RecoveryId{}, Step::none,
               own.name + " " + own.reason + ": yielded"});
    next_scan_ = turn.now.at;
  }
}

// Once it is held, its definition here is recorded, so one that may be stale goes first.
bool Reclaimer::is_unowned(const GuestEntry& own) const {
  return !table_.owns(own) && !requests_.contains(own.guest) && !left_alone_.contains(own.guest) &&
         is_off_here(own) && !recorder_.is_copy_rejected(own);
}

// It is off on purpose, and no host has had it since.
bool Reclaimer::was_last_here(const GuestEntry& own) const {
  if (own.wanted != Wanted::stopped || own.manager != Manager::wardom || own.xml.empty() ||
      had_by(own) == Generation{} || starter_.contains(own.guest))
    return false;
  if (own.hand_over)
    if (const auto* there =
            find_claim(board_, own.guest, own.hand_over->other, own.hand_over->generation);
        there != nullptr && is_active(there->entry->phase) && !holder_is_dead(board_, *there))
      return false;
  const auto* newest = find_newest_claim(board_, own.guest);
  return newest != nullptr && newest->host == table_.self() &&
         newest->entry->generation == own.generation;
}

bool Reclaimer::is_off_here(const GuestEntry& own) const {
  const auto* seen = guests_.find(own.guest);
  return was_last_here(own) && seen != nullptr && seen->defined && seen->running == Running::no;
}

Instant Reclaimer::next_deadline() const {
  auto next = found_any_ && guests_.connected() ? next_scan_ : Instant::never();
  for (const auto& [guest, until] : left_alone_) next = std::min(next, until);
  return std::min(next, next_yield_);
}

}  // namespace wardom::core
