#include "libha/core/guests/reclaimer.hpp"

#include <cstddef>

#include "libha/core/guests/board_queries.hpp"

namespace wardom::core {
namespace {

constexpr std::size_t kReclaimBatch = 16;
constexpr Duration kReclaimPause = std::chrono::seconds{15};

}  // namespace

void Reclaimer::tick(bool machine_stops, Turn& turn) {
  if (machine_stops) {
    found_any_ = false;
    return;
  }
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
  scanned_ = revisions;
  std::size_t requested = 0;
  for (const auto& own : table_.entries()) {
    if (requested == kReclaimBatch) break;
    if (!is_unowned(own)) continue;
    ++requested;
    GuestEntry entry = own;
    copy_policy(entry, board_.wishes_of(own));
    entry.reason.clear();
    requests_.add_protect(Ticket{}, entry, turn);
  }
  found_any_ = requested > 0;
  if (found_any_) next_scan_ = turn.now.at + kReclaimPause;
}

bool Reclaimer::is_unowned(const GuestEntry& own) const {
  if (own.wanted != Wanted::stopped || own.manager != Manager::wardom || own.xml.empty() ||
      had_by(own) == Generation{} || table_.owns(own) || starter_.contains(own.guest) ||
      requests_.contains(own.guest))
    return false;
  const auto* newest = find_newest_claim(board_, own.guest);
  const auto* seen = guests_.find(own.guest);
  return newest != nullptr && newest->host == table_.self() &&
         newest->entry->generation == own.generation && seen != nullptr && seen->defined &&
         seen->running == Running::no;
}

Instant Reclaimer::next_deadline() const {
  return found_any_ && guests_.connected() ? next_scan_ : Instant::never();
}

}  // namespace wardom::core
