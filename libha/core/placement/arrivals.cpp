#include "libha/core/placement/arrivals.hpp"

#include <utility>

namespace wardom::core {

void Arrivals::observe(const Board& board, Instant now) {
  if (std::exchange(seen_revision_, board.revision()) == board.revision()) return;
  const auto& guests = board.guests();
  if (stays_.size() > guests.size())
    std::erase_if(stays_, [&](const auto& one) { return !guests.contains(one.first); });
  for (const auto& [guest, facts] : guests) {
    const auto* newest = facts.newest();
    if (newest == nullptr) continue;
    const auto& entry = *newest->entry;
    const bool runs = entry.phase == GuestPhase::holding && entry.wanted == Wanted::running;
    const Stay present{runs ? newest->host : kNoHost, entry.generation};
    auto found = stays_.find(guest);
    // A first claim is that of `guest protect`.
    if (found == stays_.end() && entry.phase != GuestPhase::holding && entry.generation.value <= 1)
      continue;
    if (found == stays_.end()) found = stays_.emplace(guest, present).first;
    auto& stay = found->second;
    if (stay.host != present.host || stay.generation != present.generation)
      stay = {present.host, present.generation, runs ? now + kArrivalTime : Instant{}};
  }
}

bool Arrivals::is_recent(GuestId guest, Instant now) const {
  const auto found = stays_.find(guest);
  return found != stays_.end() && now < found->second.recent_until;
}

}  // namespace wardom::core
