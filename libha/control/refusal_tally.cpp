#include "libha/control/refusal_tally.hpp"

#include <algorithm>
#include <limits>

namespace wardom::control {

std::optional<Refusal> RefusalTally::add(Refusal refusal, Time now) {
  if (tallies_.size() >= kMaxTallies && !tallies_.contains({refusal.caller.uid, refusal.reason}))
    refusal.caller = {std::numeric_limits<std::uint32_t>::max(), "others", Role::none};
  const auto [found, is_new] = tallies_.try_emplace({refusal.caller.uid, refusal.reason});
  auto& tally = found->second;
  if (is_new) tally.due = now + kFirstInterval;
  if (tally.singles < (refusal.reason == Refused::role ? kSingleRoleRefusals : kSingleExcesses)) {
    ++tally.singles;
    return refusal;
  }
  refusal.request.clear();
  if (tally.counted) refusal.count += tally.counted->count;
  tally.counted = std::move(refusal);
  return std::nullopt;
}

std::vector<Refusal> RefusalTally::due(Time now) {
  std::erase_if(tallies_,
                [now](const auto& one) { return now >= one.second.due && !one.second.counted; });
  std::vector<Refusal> counts;
  for (auto& [key, tally] : tallies_) {
    if (now < tally.due || !tally.counted) continue;
    counts.push_back(std::move(*tally.counted));
    tally.counted.reset();
    tally.interval = std::min(2 * tally.interval, kLongestInterval);
    tally.due = now + tally.interval;
  }
  return counts;
}

std::vector<Refusal> RefusalTally::flush() {
  std::vector<Refusal> counts;
  for (auto& [key, tally] : std::exchange(tallies_, {}))
    if (tally.counted) counts.push_back(std::move(*tally.counted));
  return counts;
}

}  // namespace wardom::control
